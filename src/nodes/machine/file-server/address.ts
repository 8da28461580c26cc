// Where nodes reach the file server of shared volumes.

/** Its process name. It runs on no node, and cannot be killed. */
export const fileServer = 'file-server';
export const fileServerHost = `${fileServer}:564`;
