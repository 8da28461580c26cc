// Lists the application's files in a container's image, so that a diagnosis can follow a path or module in an error. It
// reads the root file system on the node, where no volume hides anything, and works after the container has exited.

import { type ImageFiles, notableLines, systemDirectories } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';

const maxEntries = 2000;
const maxSources = 40;
const maxSourceBytes = 32_768;
const timeoutMs = 5000;

const packages = /\/(?:node_modules|site-packages)\//;
const sourceFile = /\.(?:py|[cm]?js|env)$/;
const auxiliaryFile = /\/(?:tests?|public|static|bin)\/.*\.|\.(?:test|min)\.js$/;
const skipped = [...systemDirectories.map((path) => `-path .${path}`), '-name __pycache__', '-name .git'];

// Packages are listed without their contents. A regular file is printed twice, because BusyBox has no -printf.
const script = `cd "$1/rootfs" || exit
find . usr/local/lib/node_modules \\( ${[...skipped, '-name .cache', '-name .npm'].join(' -o ')} \\) -prune -o \\
  \\( -path '*/node_modules/*' ! -name .bin -o -path '*/site-packages/*' \\) -prune -print -o -print -type f -print |
  head -n ${maxEntries}`;

export async function inspectFiles(agent: Agent, { bundle, config }: Container): Promise<ImageFiles> {
  const { stdout, timedOut } = await agent.run({
    command: ['/bin/sh', '-c', script, 'sh', bundle],
    timeout: timeoutMs,
  });
  const entries = new TextDecoder()
    .decode(stdout)
    .split('\n')
    .filter((entry) => entry.length > 1)
    .map((entry) => `/${entry.replace(/^\.\//, '')}`);
  const regularFiles = entries.filter((path, i) => path === entries[i - 1]);
  const sources = regularFiles
    .filter((path) => sourceFile.test(path) && !packages.test(path) && !auxiliaryFile.test(path))
    .slice(0, maxSources);
  const contents = await agent.read(
    sources.map((path) => `${bundle}/rootfs${path}`),
    maxSourceBytes,
  );
  return {
    name: config.metadata.name,
    paths: [...new Set(entries)],
    // The first line of the output, ".", is not among the entries.
    complete: !timedOut && entries.length > 0 && entries.length < maxEntries - 1,
    lines: sources.flatMap((path, i) => notableLines(path, new TextDecoder().decode(contents[i]))),
  };
}
