// What the fuzzer needs to know about a parser. Each file in targets/ exports a `FuzzTarget` as its default.

import type { Random } from '../../src/base/env/random.ts';

export interface FuzzTarget<Input = unknown> {
  /** Depends only on `random`, so that a seed reproduces the input. */
  generate(random: Random): Input | Promise<Input>;
  /**
   * Parses the input. It may refuse it with an error of its own.
   * An error of the JavaScript engine, such as a TypeError or a stack overflow, is a failure, as is a failed assertion.
   */
  run(input: Input): unknown;
}
