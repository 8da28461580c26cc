// TCP connections as streams, and their addresses.

/** A bidirectional byte stream. */
export interface Duplex {
  readable: ReadableStream<Uint8Array>;
  writable: WritableStream<Uint8Array>;
}

export interface SocketAddress {
  ip: string;
  port: number;
}

export interface ConnectionInfo {
  source: SocketAddress;
  /** The destination before any redirect inside the pod (SO_ORIGINAL_DST). */
  destination: SocketAddress;
}
