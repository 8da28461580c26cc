// What happens between an emulator's slices: it is told whether to translate (guest-code.ts), and in a browser when its next turn is (guest-rest.ts).

import { collectGarbageAfterWork, collectGarbageSoon } from '../../env/gc.ts';
import { createTaskScheduler } from '../../env/task-scheduler.ts';
import type { GuestClock } from '../time/guest-clock.ts';
import { restOf } from '../time/guest-rest.ts';
import { instructionsSince, type Translations, translateUnderLoad } from './guest-code.ts';

/** What this needs of the object behind `emulator.v86`. */
export interface Paced {
  cpu: {
    /** Translations stand in it from `firstTranslation` on. */
    wm: { wasm_table: WebAssembly.Table };
    instruction_counter: Uint32Array;
    jit_clear_cache(): void;
    /** One slice; ms until the next is needed. */
    main_loop(): number;
    /** Fires the timer if it is due; ms until it is. */
    apic_timer(now: number): number;
  };
  /** Asks for `yield_callback(tick)` after a delay; a tick that is no longer the last one is ignored. */
  yield(delay: number, tick: number): void;
  yield_callback(tick: number): void;
  unregister_yield(): void;
}

const firstTranslation = 1024;
const wastefulInstructions = 100_000_000;

function translationsOf(cpu: Paced['cpu'], setJitConfig: Translations['setJitConfig']): Translations {
  const table = cpu.wm.wasm_table;
  return {
    setJitConfig,
    count() {
      let count = 0;
      for (let at = firstTranslation; at < table.length; at++) if (table.get(at)) count++;
      return count;
    },
    clear() {
      cpu.jit_clear_cache();
      collectGarbageSoon();
    },
  };
}

export function pace(v86: Paced, clock: GuestClock, setJitConfig: Translations['setJitConfig']): void {
  const { cpu } = v86;
  const isInBrowser = typeof process === 'undefined';
  const noteLoad = translateUnderLoad(translationsOf(cpu, setJitConfig));
  // translations that v86 has replaced keep their machine code until they are collected
  const noteWork = isInBrowser ? collectGarbageAfterWork(wastefulInstructions) : () => {};
  const doneSince = instructionsSince(() => cpu.instruction_counter[0] ?? 0);
  const slice = cpu.main_loop;
  cpu.main_loop = () => {
    const instructions = doneSince();
    noteLoad(instructions, clock.now());
    noteWork(instructions);
    return slice();
  };
  if (!isInBrowser) return;
  // v86 would hand each turn to a worker of its own and take it back, which costs two changes of thread
  v86.unregister_yield();
  const askForTurn = createTaskScheduler((tick) => v86.yield_callback(tick));
  const untilTimer = () => cpu.apic_timer(clock.now());
  v86.yield = (delay, tick) => askForTurn(restOf(delay, untilTimer), tick);
}
