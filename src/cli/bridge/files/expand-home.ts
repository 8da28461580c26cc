import { homedir } from 'node:os';

/** Shells do not expand the "~" in `--flag=~/path`. */
export const expandHome = (path: string | undefined) => path?.replace(/^~(?=[/\\]|$)/, () => homedir());
