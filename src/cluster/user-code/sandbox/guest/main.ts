// The code that runs inside QuickJS before the user's program. It is not trusted: the program can change anything that
// it defines.
//
// Invariant: the exported functions of this folder cross the boundary as their compiled text, so each may refer only to
// its parameters and to the language's built-ins.

import type * as Globals from '../../globals.ts';
import type { Host } from '../host.ts';
import { connect, type Send } from './connect.ts';
import { dataGlobals } from './data.ts';
import { timeGlobals } from './time.ts';
import { urlGlobals } from './url.ts';

const modules = { connect, dataGlobals, timeGlobals, urlGlobals };

function main(send: Send, guest: typeof modules): Send {
  let print: Host['print'];
  const asText = (value: unknown) =>
    typeof value === 'string' || value instanceof Error ? String(value) : (JSON.stringify(value) ?? String(value));
  const log = (...values: unknown[]) => print(values.map(asText).join(' '));
  const assert = (condition: unknown, ...values: unknown[]) => {
    if (!condition) log('Assertion failed:', ...values);
  };

  function install(host: Host) {
    print = host.print;
    if (host.random) Math.random = host.random;
    const globals: typeof Globals = {
      ...guest.timeGlobals(host),
      ...guest.dataGlobals(host),
      ...guest.urlGlobals(host),
      console: { log, info: log, warn: log, error: log, debug: log, dir: log, table: log, trace: log, assert },
      self: globalThis,
    };
    const commonJs = {
      exports: {},
      require(name: string) {
        if (name === 'drydock') return host.library;
        throw new Error(`there is no module "${name}" here: your code can import only from 'drydock'`);
      },
    };
    Object.assign(globalThis, globals, commonJs);
  }

  return guest.connect(send, install, ({ message }) => log('A call without await failed:', message));
}

const moduleSources = Object.entries(modules).map(([name, source]) => `${name}: ${source}`);

/** Evaluates to a function that takes `send` and returns `receive`. */
export const guestSource = `(send) => (${main})(send, { ${moduleSources.join(', ')} })`;
