// The code that runs inside QuickJS before the user's program. It is not trusted: the program can change anything that
// it defines.
//
// Invariant: the exported functions of this folder cross the boundary as their compiled text, so each may refer only to
// its parameters and to the language's built-ins.

import type * as Globals from '../../globals.ts';
import type { Host } from '../host.ts';
import { connect, type Send } from './connect.ts';
import { consoleFor } from './console.ts';
import { dataGlobals } from './data.ts';
import { eventGlobals } from './events.ts';
import { intlGlobals } from './intl.ts';
import { timeGlobals } from './time.ts';
import { urlGlobals } from './url.ts';

const modules = { connect, consoleFor, dataGlobals, eventGlobals, intlGlobals, timeGlobals, urlGlobals };

function main(send: Send, guest: typeof modules): Send {
  let log: (...values: unknown[]) => void;

  function install(host: Host) {
    const console = guest.consoleFor(host);
    log = console.log;
    if (host.random) Math.random = host.random;
    const time = guest.timeGlobals(host);
    const globals: typeof Globals = {
      ...time,
      ...guest.dataGlobals(host),
      ...guest.urlGlobals(host),
      ...guest.eventGlobals(time.setTimeout, log),
      ...(host.intl && guest.intlGlobals(host.intl, host.now)),
      console,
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

/** Evaluates to a function that takes `send` and returns `receive`. tsx wraps functions in its `__name` helper. */
export const guestSource = `((__name) => (send) => (${main})(send, { ${moduleSources.join(', ')} }))((value) => value)`;
