// Ethernet frames as the switch sees them, and how a batch of them crosses a message channel: one array of (u32 length,
// little endian | frame) items.

const prefixLength = 4;
const macLength = 6;

/** "02:42:ac:12:00:02". */
function macText(frame: Uint8Array, offset: number): string {
  let text = '';
  for (let i = 0; i < macLength; i++) {
    const byte = frame[offset + i] ?? 0;
    if (i > 0) text += ':';
    text += byte.toString(16).padStart(2, '0');
  }
  return text;
}

export const destinationOf = (frame: Uint8Array) => macText(frame, 0);
export const sourceOf = (frame: Uint8Array) => macText(frame, macLength);

/** Whether the destination is a broadcast or multicast address. */
export const isGroupAddressed = (frame: Uint8Array) => ((frame[0] ?? 0) & 1) === 1;

export function packFrames(frames: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const out = new Uint8Array(frames.reduce((sum, frame) => sum + prefixLength + frame.length, 0));
  const view = new DataView(out.buffer);
  let at = 0;
  for (const frame of frames) {
    view.setUint32(at, frame.length, true);
    out.set(frame, at + prefixLength);
    at += prefixLength + frame.length;
  }
  return out;
}

/** The frames of a batch, up to the first truncated one. */
export function unpackFrames(batch: Uint8Array): Uint8Array[] {
  const view = new DataView(batch.buffer, batch.byteOffset, batch.byteLength);
  const frames: Uint8Array[] = [];
  for (let at = 0; at + prefixLength <= batch.length;) {
    const length = view.getUint32(at, true);
    if (at + prefixLength + length > batch.length) break;
    frames.push(batch.slice(at + prefixLength, at + prefixLength + length));
    at += prefixLength + length;
  }
  return frames;
}
