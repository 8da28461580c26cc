/** Whether what the page draws and loads is taken from the cluster, which keeps two cores busy while it starts, and while pods do. */
export const hasFewCores = (): boolean => globalThis.navigator?.hardwareConcurrency <= 2;
