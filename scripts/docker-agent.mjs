// npm run docker-agent: compiles the agent of Docker hosts into src/cri/docker/agent/program.ts. To be run, as root on Debian, when its sources or those of the
// Linux nodes' agent have changed; a test says so.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { program, recipeHash, root } from './build-node-image/context.mjs';
import { install } from './build-node-image/debian.mjs';

const own = join(root, 'src', 'cri', 'docker', 'agent');
const shared = join(root, 'images', 'node', 'agent');
// small, because musl is; it brings none of the kernel's headers
const options = ['-Os', '-s', '-static', '-ffunction-sections', '-fdata-sections', '-Wl,--gc-sections'];
const headers = ['-idirafter', '/usr/include/x86_64-linux-gnu', '-idirafter', '/usr/include'];

export const sourceHash = () =>
  recipeHash(['src/cri/docker/agent/agent.c', 'images/node/agent'], [...options, ...headers].join(' '));

if (process.argv[1] === import.meta.filename) {
  await install({ 'musl-tools': '/usr/bin/musl-gcc' });
  const sources = readdirSync(shared).filter((name) => name.endsWith('.c') && !['main.c', 'launch.c'].includes(name));
  const files = [join(own, 'agent.c'), ...sources.sort().map((name) => join(shared, name))];
  const output = join(own, 'agent.o');
  await program('musl-gcc', [...options, ...headers, '-I', shared, '-o', output, ...files]);
  const text = `// Made by npm run docker-agent from agent.c: the program for x86-64, packed with gzip, in base64.

export const madeFrom = '${sourceHash()}';

export const x86_64 =
  '${gzipSync(readFileSync(output), { level: 9 }).toString('base64')}';
`;
  writeFileSync(join(own, 'program.ts'), text);
  rmSync(output);
}
