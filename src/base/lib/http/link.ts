// A reliable, ordered, bidirectional message channel between two processes: a MessagePort in the page, or a queue with
// delays in the simulator.

export interface Link {
  send(message: LinkMessage, transfer?: Transferable[]): void;
  /** Must be set synchronously after the link is obtained. */
  onmessage: ((message: LinkMessage) => void) | undefined;
  /** The peer closed or died, or the connection timed out. Called at most once, and never after close(). */
  onclose: (() => void) | undefined;
  close(): void;
}

export type Body = string | Uint8Array;

/** The HTTP exchange on a link (http-link.ts). `id` numbers exchanges, chosen by the client. */
export type LinkMessage =
  | {
      type: 'request';
      id: number;
      method: string;
      url: string;
      headers: [string, string][];
      body?: Body;
      streaming: boolean;
    }
  | {
      type: 'response';
      id: number;
      status: number;
      statusText: string;
      headers: [string, string][];
      body?: Body;
      streaming: boolean;
    }
  /** A chunk of a streamed body: the request's if `up`, or else the response's. */
  | { type: 'chunk'; id: number; up: boolean; bytes: Uint8Array }
  /** The end of a body, which is truncated if there is an error. Before the response, it means that this is lost. */
  | { type: 'end'; id: number; up: boolean; error?: string }
  /** Acknowledges bytes, for flow control. */
  | { type: 'consumed'; id: number; up: boolean; bytes: number }
  /** The reader cancelled a body. `up: false` also aborts the request. */
  | { type: 'cancel'; id: number; up: boolean };
