// JSON Patch (RFC 6902) with the error texts of the library that the API server uses.
//
// Invariant: the document given is not changed; a failed patch has no effect.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { setOwn } from '../serializer/decode.ts';

/** The patch is malformed, or does not apply. */
export class PatchError extends Error {}

export interface JsonPatchOperation {
  op: string;
  path: string;
  from?: string;
  value?: unknown;
}

/** More operations than this are refused with 413. */
export const maxJsonPatchOperations = 10_000;

/** The limit on copied characters. A few dozen chained copy operations could otherwise exhaust memory. */
const maxCopied = 3 * 1024 * 1024;

/** Checks the shape of a patch body. Throws a PatchError. */
export function parseJsonPatch(value: unknown): JsonPatchOperation[] {
  if (!Array.isArray(value))
    throw new PatchError(
      `json: cannot unmarshal ${value === null ? 'null' : typeof value} into Go value of type jsonpatch.Patch`,
    );
  return value.map((operation: unknown) => {
    if (!isObject(operation) || typeof operation['op'] !== 'string') throw new PatchError('Unexpected kind: unknown');
    if (typeof operation['path'] !== 'string')
      throw new PatchError(`${operation['op']} operation failed to decode path: missing value`);
    return operation as unknown as JsonPatchOperation;
  });
}

const decodePointer = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));

/** Deep copy of JSON. */
export function cloneJson<T>(value: T): T {
  if (Array.isArray(value)) return value.map(cloneJson) as T;
  if (!isObject(value)) return value;
  const out: Record<string, unknown> = {};
  for (const key of Object.keys(value)) setOwn(out, key, cloneJson(value[key]));
  return out as T;
}

type Container = Record<string, unknown> | unknown[];

const integerPattern = /^[-+]?\d+$/;

/** The index that `key` names among `count` positions, counted from the end if negative; undefined if there is none. */
function arrayIndex(key: string, count: number): number | undefined {
  if (!integerPattern.test(key)) return undefined;
  const index = Number(key);
  if (index < -count || index >= count) return undefined;
  return (index + count) % count;
}

function child(at: unknown, key: string): unknown {
  if (Array.isArray(at)) {
    const index = arrayIndex(key, at.length);
    return index === undefined ? undefined : at[index];
  }
  return isObject(at) && Object.hasOwn(at, key) ? at[key] : undefined;
}

class Patcher {
  private root: { document: unknown };
  private copied = 0;

  constructor(document: unknown) {
    this.root = { document };
  }
  get document(): unknown {
    return this.root.document;
  }

  /** The container that holds the last step of a pointer, and that step. */
  private locate(op: string, pointer: string): { parent: Container; key: string } {
    if (pointer === '' && (op === 'replace' || op === 'test'))
      return { parent: this.root as Record<string, unknown>, key: 'document' };
    const steps = decodePointer(pointer);
    const key = steps.pop() as string;
    let at: unknown = this.root.document;
    for (const step of steps) at = child(at, step);
    if (!pointer.includes('/') || (!isObject(at) && !Array.isArray(at)))
      throw new PatchError(
        `${op} operation does not apply: doc is missing path: ${JSON.stringify(pointer)}: missing value`,
      );
    return { parent: at, key };
  }
  /** As upstream, a missing key reads as null, while a missing index is an error. */
  private get(op: string, pointer: string): unknown {
    const { parent, key } = this.locate(op, pointer);
    return Array.isArray(parent) ? parent[this.index(key, parent.length)] : (child(parent, key) ?? null);
  }
  private index(key: string, count: number): number {
    if (!integerPattern.test(key)) throw new PatchError(`strconv.Atoi: parsing ${JSON.stringify(key)}: invalid syntax`);
    const index = arrayIndex(key, count);
    if (index === undefined) throw new PatchError(`Unable to access invalid index: ${key}: invalid index referenced`);
    return index;
  }
  private add(op: string, pointer: string, value: unknown): void {
    const { parent, key } = this.locate(op, pointer);
    if (!Array.isArray(parent)) setOwn(parent, key, value);
    else if (key === '-') parent.push(value);
    else parent.splice(this.index(key, parent.length + 1), 0, value);
  }
  private remove(op: string, pointer: string): void {
    const { parent, key } = this.locate(op, pointer);
    if (Array.isArray(parent)) parent.splice(this.index(key, parent.length), 1);
    else if (Object.hasOwn(parent, key)) delete parent[key];
    else
      throw new PatchError(
        `${op} operation does not apply: doc is missing key: ${pointer}: Unable to remove nonexistent key: ${key}: missing value`,
      );
  }

  apply(operation: JsonPatchOperation): void {
    const { op, path } = operation;
    switch (op) {
      case 'add':
        this.add(op, path, cloneJson(operation.value ?? null));
        return;
      case 'remove':
        this.remove(op, path);
        return;
      case 'replace': {
        const { parent, key } = this.locate(op, path);
        if (Array.isArray(parent)) {
          if (child(parent, key) === undefined)
            throw new PatchError(`replace operation does not apply: doc is missing key: ${path}: missing value`);
          parent[this.index(key, parent.length)] = cloneJson(operation.value ?? null);
        } else setOwn(parent, key, cloneJson(operation.value ?? null));
        return;
      }
      case 'move': {
        const from = operation.from ?? '';
        const value = this.get(op, from);
        this.remove(op, from);
        this.add(op, path, value);
        return;
      }
      case 'copy': {
        const value = this.get(op, operation.from ?? '');
        this.copied += JSON.stringify(value).length;
        if (this.copied > maxCopied)
          throw new PatchError(
            `Unable to complete the copy, the accumulated size increase of copy is ${this.copied}, exceeding the limit ${maxCopied}`,
          );
        this.add(op, path, cloneJson(value));
        return;
      }
      case 'test': {
        if (!deepEqual(this.get(op, path), operation.value ?? null))
          throw new PatchError(`testing value ${path} failed: test failed`);
        return;
      }
      default:
        throw new PatchError(`Unexpected kind: ${op}`);
    }
  }
}

/** Applies operations in order. Throws a PatchError, which the API server reports as 422. */
export function applyJsonPatch<T>(document: T, operations: readonly JsonPatchOperation[]): T {
  const patcher = new Patcher(cloneJson(document));
  for (const operation of operations) patcher.apply(operation);
  return patcher.document as T;
}
