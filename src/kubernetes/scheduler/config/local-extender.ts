// The addresses of extenders that run beside the scheduler, as a sidecar does on a real cluster. Here they are programs
// from the editor, which serve on the network between the cluster's processes. No socket is involved.

const port = 8888;
const localUrl = new RegExp(String.raw`^http://(?:localhost|127\.0\.0\.1):${port}/(?<name>[a-z0-9][-a-z0-9.]*)/*$`);

/** The `urlPrefix` of the program's extender with this name. */
export const localExtenderUrl = (name: string): string => `http://localhost:${port}/${name}`;

export const localExtenderName = (urlPrefix: string): string | undefined => localUrl.exec(urlPrefix)?.groups?.name;

/** Where it serves. The suffix keeps a program from taking the address of another component. */
export const localExtenderHost = (name: string): string => `${name}.extender:${port}`;
