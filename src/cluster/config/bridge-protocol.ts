// What the page (src/cluster/browser/page-bridge.ts) and its local server (src/cli/bridge/site/) agree on. The page's
// WebSocket is at bridge/BROWSER/SANDBOX?title=TITLE&claim=CLAIM, and those of its processes are below that path.

/** Whether a connection takes the kubectl context: at the user's request, only if no sandbox has it, or never. */
export type ContextClaim = 'now' | 'if-free' | 'never';

/** The server's only text message, which accepts the key. Requests follow. */
export interface BridgeWelcome {
  /** The Docker Engines that may become nodes. */
  docker: readonly string[];
  /** The sandbox that the kubectl context is bound to, if any. */
  context: { title: string; isHere: boolean } | undefined;
}

/** A WebSocket close code: the context has moved, so the page reconnects at once for a new welcome. */
export const contextMoved = 4411;
/** A WebSocket close code: the user disconnected kubectl, so that browser must be authorized again. */
export const revoked = 4410;
