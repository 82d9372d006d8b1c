/** In place of the module of Perses that loads plugins from other servers. */
export function loadPlugin() {
  throw new Error("this page loads no plugins from elsewhere");
}

export function usePluginRuntime() {
  return { loadPlugin };
}
