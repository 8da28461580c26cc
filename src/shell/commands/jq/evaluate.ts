// Runs jq, compiled to WebAssembly. The call blocks, so the page runs it in a worker (worker-client.ts).

import { type Jq, loadJq } from 'jq-wasm';
import { jqOptions } from '#shell-assets';

export interface JqRequest {
  /** Concatenated JSON texts. */
  input: string;
  filter: string;
  flags: string[];
}

export interface JqResult {
  /** Without the trailing newline. */
  stdout: string;
  stderr: string;
  exitCode: number;
}

let loading: Promise<Jq> | undefined;

export async function evaluate({ input, filter, flags }: JqRequest): Promise<JqResult> {
  loading ??= loadJq(jqOptions());
  return (await loading).raw(input, filter, flags);
}
