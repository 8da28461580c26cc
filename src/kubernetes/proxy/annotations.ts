/** The value "false" on any node makes all kubelets send SIGTERM without waiting for the proxies, as upstream does. */
export const waitForProxiesAnnotation = 'drydock.dev/wait-for-proxies';
