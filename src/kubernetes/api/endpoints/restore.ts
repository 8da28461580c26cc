/** Marks a request that recreates a stored object, as when a link is opened. Only administrators may send it. */
export const restoreHeader = 'x-drydock-restore';
