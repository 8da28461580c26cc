// Generates short programs from the interpreter's opcodes and adjacent ones, with operands at numeric, page and
// permission boundaries.

import { type Random, randomInt } from '../../../../base/env/random.ts';
import { wordBytes } from '../../../../base/lib/encoding/bytes.ts';
import { code, data, dataBytes, type Start } from './bare-computer.ts';

const range = (first: number, count: number) => Array.from({ length: count }, (_, at) => first + at);
const arithmetic = (form: number) => range(0, 8).map((operation) => 8 * operation + form);
const escaped = (opcodes: number[]) => opcodes.map((opcode) => 0x0f00 + opcode);
const edges = [0, 1, 2, 0x0f, 0x10, 0x1f, 0x20, 0x7f, 0x80, 0xff, 0x7fff, 0x8000, 0xffff, 0x7fffffff, 0x80000000, -1];

/** Opcodes grouped by operand encoding. */
const forms = {
  nothing: [...range(0x40, 32), 0x90, 0x9f, 0xc9],
  byte: [...arithmetic(4), 0x6a, 0xa8, ...range(0xb0, 8)],
  word: [...arithmetic(5), 0x68, 0xa9, ...range(0xb8, 8)],
  address: [0xa1, 0xa3],
  operand: [
    ...[0, 1, 2, 3].flatMap(arithmetic),
    ...[0x84, 0x85, 0x88, 0x89, 0x8a, 0x8b, 0x8d, 0xd1, 0xd3],
    ...escaped([...range(0x40, 16), ...range(0x90, 16), 0xaf, 0xb6, 0xb7, 0xbe, 0xbf]),
  ],
  operandAndByte: [0x6b, 0x80, 0x83, 0xc1, 0xc6],
  operandAndWord: [0x69, 0x81, 0xc7],
  group: [0xf6, 0xf7, 0xff],
  jump: [...range(0x70, 16), 0xeb, 0xe8, 0xe9, ...escaped(range(0x80, 16))],
  leap: [0xc2, 0xc3, 0xffd0, 0xffe0],
};

class Writer {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  below = (bound: number) => randomInt(this.#random, bound);
  oneOf = <T>(all: readonly T[]) => all[this.below(all.length)] as T;
  number = () => (this.below(2) ? this.oneOf(edges) : this.below(2 ** 32));
  bytes = (value: number, count: number) => [...wordBytes([value >>> 0])].slice(0, count);

  /** Usually a writable address. */
  pointer(): number {
    const offset = this.below(4) ? this.below(0x1000) : 0xffa + this.below(12);
    return data + 0x1000 * (this.below(12) ? 0 : this.below(5)) + offset;
  }

  operand(reg: number): number[] {
    const [mod, rm, sib] = [this.oneOf([0, 1, 2, 3, 3]), this.below(8), this.below(this.below(3) ? 64 : 256)];
    const hasSib = mod < 3 && rm === 4;
    const head = [(mod << 6) | (reg << 3) | rm, ...(hasSib ? [sib] : [])];
    if (mod === 0 && (hasSib ? sib & 7 : rm) === 5) return [...head, ...this.bytes(this.pointer(), 4)];
    return [...head, ...this.bytes(this.below(256) - 128, [0, 1, 4, 0][mod] as number)];
  }

  /** One instruction, or a short sequence, for address `at`. It never jumps backwards. */
  instruction(at: number): number[] {
    const form = this.oneOf([...Object.keys(forms), 'operand', 'operand', 'operand']) as keyof typeof forms;
    const opcode = this.oneOf(forms[form]);
    const prefix = this.below(5) ? [] : [this.oneOf([0x66, 0x66, 0x66, 0x66, 0x65, 0x65, 0x64, 0x2e, 0x3e])];
    const word = prefix[0] === 0x66 ? 2 : 4;
    const head = [...prefix, ...(opcode > 255 ? [opcode >> 8] : []), opcode & 255];
    const constant = (count: number) => this.bytes(this.number(), count);
    const reg = (opcode === 0xc6 || opcode === 0xc7) && this.below(16) ? 0 : this.below(8);
    switch (form) {
      case 'nothing':
        return head;
      case 'byte':
      case 'word':
        return [...head, ...constant(form === 'byte' ? 1 : word)];
      case 'address':
        return [...head, ...this.bytes(this.pointer(), 4)];
      case 'operand':
        return [...head, ...this.operand(reg)];
      case 'operandAndByte':
      case 'operandAndWord':
        return [...head, ...this.operand(reg), ...constant(form === 'operandAndByte' ? 1 : word)];
      case 'group':
        if (opcode === 0xff) return [...head, ...this.operand(this.oneOf([0, 1, 6]))];
        return [...head, ...this.operand(reg), ...constant(reg > 1 ? 0 : opcode === 0xf6 ? 1 : word)];
      case 'jump':
        // over an inc ebx
        return [...head.slice(prefix.length), ...this.bytes(1, opcode < 0x80 || opcode === 0xeb ? 1 : 4), 0x43];
      case 'leap': {
        // push or mov eax, then a branch to 0 or over an inc ebx
        const jump = [...head.slice(prefix.length), ...(opcode === 0xc2 ? [this.below(16), 0] : []), 0x43];
        return [opcode > 255 ? 0xb8 : 0x68, ...this.bytes(this.below(8) ? at + 5 + jump.length : 0, 4), ...jump];
      }
    }
  }
}

export function randomMemory(random: Random): Uint8Array {
  return wordBytes(Array.from({ length: dataBytes / 4 }, new Writer(random).number));
}

export function randomStart(random: Random, memory: Uint8Array): Start {
  const writer = new Writer(random);
  // Some programs cross a page boundary.
  const at = code + (writer.below(8) ? 0x100 : 0xfe0 + writer.below(32));
  const program: number[] = [];
  for (let left = 1 + writer.below(4); left > 0; left--) program.push(...writer.instruction(at + program.length));
  const useNumericRegisters = writer.below(2) === 0;
  return {
    registers: range(0, 8).map((each) =>
      each !== 4 && (useNumericRegisters || !writer.below(8)) ? writer.number() : writer.pointer(),
    ),
    flags: (writer.below(0x1000) & 0x8d5) | 2,
    isUser: writer.below(2) === 0,
    at,
    program: Uint8Array.from(program),
    memory,
  };
}
