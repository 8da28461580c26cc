// npm run bench -- guest: compares our interpreter with v86's on short workloads that the JIT does not compile,
// alternating on one machine under Node. Printed, never asserted. Run `npm run image` first.

import { slot } from '../../src/nodes/machine/interpreter/index.ts';
import { Machine } from '../../src/nodes/machine/machine.ts';
import { builtImage } from '../../src/nodes/machine/testing/image.ts';
import { median } from './median.ts';

const rounds = 9;
const works = {
  'programs start': 'for i in 1 2 3 4 5 6 7 8 9; do /bin/true; done',
  'namespaces come and go': 'for i in 1 2 3; do unshare -n -m true; done',
  'nft loads and lists': 'nft list tables',
  'a shell counts': 'i=0; while [ $i -lt 1000 ]; do i=$((i + 1)); done',
};

/** A module whose `f` is the identity function. Substituted for our interpreter, it leaves all execution to v86. */
const identity = Buffer.from('0061736d0100000001060160017f017f03020100070501016600000a0601040020000b', 'hex');

/** A machine that translates nothing, with its emulator's table of functions and memory. */
async function boot() {
  const { instantiate } = WebAssembly;
  let v86!: { table: WebAssembly.Table; memory: WebAssembly.Memory };
  WebAssembly.instantiate = (async (bytes: BufferSource, imports: WebAssembly.Imports) => {
    const instantiated = await instantiate(bytes, imports);
    const table = imports?.['env']?.['__indirect_function_table'];
    if (!table) return instantiated;
    const { exports } = instantiated.instance;
    v86 = { table, memory: exports['memory'] } as typeof v86;
    (exports['set_jit_config'] as (disabled: 0, value: 1) => void)(0, 1);
    return { instance: { exports: { ...exports, set_jit_config() {} } } };
  }) as typeof instantiate;
  const machine = await Machine.boot({ image: await builtImage() });
  WebAssembly.instantiate = instantiate;
  return { ...v86, machine };
}

const { machine, table, memory } = await boot();
const interpreters = [table.get(slot), new WebAssembly.Instance(new WebAssembly.Module(identity)).exports['f']];
/** v86's count of instructions. */
const counter = () => new DataView(memory.buffer).getUint32(664, true);

console.log(`millions of instructions a second, medians of ${rounds}\n${''.padEnd(24)}  ours   v86`);
for (const [name, script] of Object.entries(works)) {
  const speeds = interpreters.map((): number[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [at, interpreter] of interpreters.entries()) {
      table.set(slot, interpreter);
      const [counted, startTime] = [counter(), performance.now()];
      const { exitCode, stderr } = await machine.agent.run({
        command: ['sh', '-c', script],
        env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
      });
      if (exitCode !== 0) throw new Error(new TextDecoder().decode(stderr));
      speeds[at]?.push(((counter() - counted) >>> 0) / (performance.now() - startTime) / 1000);
    }
  console.log(name.padEnd(24) + speeds.map((each) => median(each).toFixed(0).padStart(6)).join(''));
}
await machine.stop();
