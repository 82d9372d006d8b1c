/** ServiceAccount whose token users sign in to Headlamp with: they can see what it can read. */
export const viewerAccount = "headlamp-viewer";
