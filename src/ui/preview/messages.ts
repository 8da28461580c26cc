// Messages between the preview and a scripted frame, which has no network access of its own.
//
// Each request and each WebSocket has a port of its own, which comes with the message that begins it.

/** Sent by the frame when it is ready for a page. */
export const readyMessage = 'drydock preview frame';

/** The reply to `readyMessage`. It transfers the port for later messages. */
export interface ShowPageMessage {
  html: string;
  url: string;
  /** Those that scripts may read. */
  cookies: string;
}

export type FromFrame =
  /** A script is navigating or reloading the frame. */
  | { type: 'leaving' }
  | { type: 'go'; url: string; posted?: { multipart: boolean; entries: [string, FormDataEntryValue][] } }
  /** A script changed the page's URL through the History API. */
  | { type: 'moved'; url: string }
  | { type: 'fetch'; url: string; method: string; headers: [string, string][]; body: ArrayBuffer }
  | { type: 'socket'; url: string; protocols: string[] }
  | { type: 'cookie'; text: string }
  /** The Content Security Policy blocked a resource. */
  | { type: 'blocked'; url: string };

/** Sent on a request's port. The frame acknowledges each chunk with 'more' or 'abort'. */
export type ResponseMessage =
  | { type: 'head'; status: number; headers: [string, string][]; url: string; cookies: string }
  | { type: 'chunk'; bytes: Uint8Array }
  | { type: 'end' }
  | { type: 'error'; message: string };

/** On the port of a WebSocket, both ways. */
export type SocketMessage =
  | { type: 'open'; protocol: string }
  | { type: 'message'; data: string | Uint8Array<ArrayBuffer> }
  | { type: 'close'; code: number; reason: string };
