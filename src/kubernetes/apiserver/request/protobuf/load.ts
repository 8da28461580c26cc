// Loads the protobuf codec lazily, because only Go clients use it.
//
// Invariant: handle() loads it before it serves such a request.

import { loadModule } from '../../../../base/env/load-module.ts';

let loaded: (typeof import('./decode.ts') & typeof import('./encode.ts')) | undefined;

/** Whether the request body or the response may be protobuf, and the codec has not been loaded. */
export const lacksProtobuf = ({ headers }: Request): boolean =>
  !loaded && /protobuf/i.test(`${headers.get('content-type')} ${headers.get('accept')}`);

export async function loadProtobuf(): Promise<void> {
  const [decode, encode] = await loadModule(() => Promise.all([import('./decode.ts'), import('./encode.ts')]));
  loaded = { ...decode, ...encode };
}

/** Throws if it could not be loaded. */
export function protobuf(): NonNullable<typeof loaded> {
  if (!loaded) throw new Error('protobuf was not loaded for this request');
  return loaded;
}
