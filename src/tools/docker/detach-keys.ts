// The key sequence that detaches the terminal from a container with a TTY, and leaves the container running.

export const defaultDetachKeys = 'ctrl-p,ctrl-q';

const controlKey = /^ctrl-[a-z@[\\\]^_]$/;
const controlBits = 0x1f;
const deleteKey = 0x7f;
const asciiCharacter = /^[ -~]$/;

/** Takes keys separated by commas, as in "ctrl-a,d". */
export function parseDetachKeys(text: string): number[] {
  return text.split(',').map((key) => {
    if (asciiCharacter.test(key)) return key.charCodeAt(0);
    if (controlKey.test(key)) return key.charCodeAt('ctrl-'.length) & controlBits;
    if (key === 'DEL') return deleteKey;
    throw new Error(`invalid detach keys (${text}): Unknown character: '${key}'`);
  });
}

/** Finds the sequence in the terminal's input. A prefix of it is held back until the next key decides. */
export class DetachFilter {
  readonly #keys: number[];
  #held: number[] = [];

  constructor(keys: number[]) {
    this.#keys = keys;
  }

  get isDetached(): boolean {
    return this.#held.length === this.#keys.length;
  }

  /** Returns the bytes that are meant for the container. */
  push(chunk: Uint8Array): Uint8Array {
    const passed: number[] = [];
    for (const byte of chunk) {
      if (this.isDetached) break;
      if (byte !== this.#keys[this.#held.length]) passed.push(...this.#held.splice(0));
      if (byte === this.#keys[this.#held.length]) this.#held.push(byte);
      else passed.push(byte);
    }
    return Uint8Array.from(passed);
  }
}
