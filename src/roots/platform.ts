/** This machine's architecture, as Go, Debian and registries call it. */
export const machineArch: string = process.arch === "x64" ? "amd64" : process.arch;

/** The platform of nodes on this machine. */
export const machinePlatform = `linux/${machineArch}`;
