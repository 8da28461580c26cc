// Hooks between emulation slices: applies the JIT policy (jit-policy.ts) and, in a browser, reports the thread's load
// for time dilation and schedules the next slice (idle-delay.ts).

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { noteBusy } from '../../../base/env/dilation/thread.ts';
import { collectGarbageAfterWork, collectGarbageSoon } from '../../../base/env/gc.ts';
import { realNow } from '../../../base/env/scaled-clock.ts';
import { createTaskScheduler } from '../../../base/env/task-scheduler.ts';
import type { GuestClock } from '../time/guest-clock.ts';
import { idleDelay } from '../time/idle-delay.ts';
import { instructionsSince, type Translations, translateUnderLoad } from './jit-policy.ts';

/** The members used from `emulator.v86`. */
export interface Paced {
  cpu: {
    /** Holds the translations, from index `firstTranslation`. */
    wm: { wasm_table: WebAssembly.Table };
    instruction_counter: Uint32Array;
    jit_clear_cache(): void;
    /** One slice; ms until the next is needed. */
    main_loop(): number;
    /** Fires the timer if it is due; ms until it is. */
    apic_timer(now: number): number;
  };
  /** Schedules `yield_callback(tick)` after a delay. A superseded tick is ignored. */
  yield(delay: number, tick: number): void;
  yield_callback(tick: number): void;
  unregister_yield(): void;
}

const firstTranslation = 1024;
const instructionsPerGc = 100_000_000;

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
  const noteWork = isInBrowser ? collectGarbageAfterWork(instructionsPerGc) : () => {};
  const doneSince = instructionsSince(() => cpu.instruction_counter[0] ?? 0);
  const slice = cpu.main_loop;
  cpu.main_loop = () => {
    const instructions = doneSince();
    noteLoad(instructions, clock.now());
    noteWork(instructions);
    return slice();
  };
  if (!isInBrowser) return;
  // v86 would schedule each slice through its own timer worker, which costs two thread switches.
  v86.unregister_yield();
  const scheduleSlice = createTaskScheduler((tick) => {
    const began = realNow();
    v86.yield_callback(tick);
    noteBusy(realNow() - began);
  });
  const untilTimer = () => cpu.apic_timer(clock.now());
  v86.yield = (delay, tick) => scheduleSlice(idleDelay(delay, untilTimer, dilatedClock.rate), tick);
}
