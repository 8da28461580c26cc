// Runs Kubernetes' own e2e tests against the built page. See "Upstream's suite" in docs/contributing/testing.md.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { root } from '../../../scripts/lib/run.mjs';
import { shard } from '../../../scripts/lib/shard.ts';
import { Tally } from '../../../scripts/lib/tally.ts';
import { noEngine, startTestEngine } from '../../../src/nodes/docker/testing/engine.ts';
import { findDebianKubectl } from '../../conformance/kubectl/debian-kubectl.ts';
import { requireBuild } from '../docs/cluster.ts';
import { buildSuite } from './build.ts';
import { openCluster } from './cluster.ts';
import { writeCourse } from './course.ts';
import { listTests, runTests } from './ginkgo.ts';
import { knownFailures } from './known-failures.ts';
import { readOptions } from './options.ts';
import { verdict } from './verdict.ts';

const args = process.argv.slice(2);
const { values, jobs } = readOptions(args);
const nodes = values.docker ? 'docker' : 'linux';
const tally = new Tally();

/** Some tests dial pod and node addresses from the suite's own process, which must not reach a real network. */
const unshare = [
  '--net',
  '--map-root-user',
  'sh',
  '-c',
  'PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"',
  'sh',
];
/** Set in the process that `runIsolated` starts. */
const scratch = Object.keys(networkInterfaces()).join() === 'lo' ? process.env['DRYDOCK_UPSTREAM_SCRATCH'] : undefined;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

function missingPrerequisite(): string | undefined {
  if (spawnSync('apt-get', ['--version']).error) return 'the suite is built with the packages of Debian 12';
  if (spawnSync('unshare', [...unshare, 'true']).status !== 0)
    return 'unshare and ip cannot set up a network namespace';
  return (values.docker ? noEngine : undefined) ?? findDebianKubectl().missing;
}

/** Runs this file again in the network namespace, and removes its files once the browser has stopped writing them. */
async function runIsolated(): Promise<number> {
  const directory = mkdtempSync(join(process.env['DRYDOCK_TEST_SCRATCH'] ?? tmpdir(), 'drydock-upstream-'));
  // A test engine has such a namespace, and publishes ports on its loopback.
  const engine = values.docker ? await startTestEngine() : undefined;
  const [program, isolation] = engine ? ['nsenter', [...engine.enter.slice(0, 2), '--net']] : ['unshare', unshare];
  const command = [...isolation, process.execPath, ...process.execArgv, import.meta.filename, ...args];
  const env = {
    ...process.env,
    DRYDOCK_UPSTREAM_SCRATCH: directory,
    ...(engine && { DOCKER_HOST: `unix://${engine.socketPath}` }),
  };
  const child = spawn(program, command, { env, stdio: 'inherit' });
  for (const signal of signals) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  await engine?.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  return code ?? 1;
}

async function run(suite: string, names: string[], scratch: string): Promise<void> {
  // The exit listeners stop the server, the browser and Ginkgo.
  for (const signal of signals) process.on(signal, () => process.exit(1));
  const log = join(process.env['DRYDOCK_TEST_OUTPUT'] ?? join(root, 'test-logs', 'upstream'), 'e2e.log');
  mkdirSync(dirname(log), { recursive: true });
  writeFileSync(log, '');
  console.log(`Running ${names.length} tests; their output is in ${log}`);

  writeCourse(suite, join(scratch, 'course'));
  const PATH = dirname(findDebianKubectl().path ?? '') + delimiter + process.env['PATH'];
  const cluster = await openCluster(nodes, join(scratch, 'course'), scratch, {
    ...process.env,
    PATH,
    HOME: scratch,
    XDG_CACHE_HOME: dirname(dirname(suite)),
  });
  const onUnreported = () => tally.record(false, `Ginkgo crashed, or a test panicked or could not start: see ${log}`);
  const options = { suite, env: cluster.env, log, onUnreported };
  const serial = names.filter((name) => /\[(Serial|Disruptive)\]/.test(name));
  const parallel = names.filter((name) => !serial.includes(name));
  const firstResults = new Map<string, boolean>();
  const reruns = new Set<string>();
  for (const [batch, count] of [[parallel, jobs] as const, [serial, 1] as const])
    for await (const result of runTests(batch, { ...options, jobs: count })) {
      firstResults.set(result.name, result.passed);
      const { ok, description } = verdict(result, knownFailures[nodes]);
      if (ok || result.passed) tally.record(ok, description);
      else {
        console.log(`will rerun ${result.name}`);
        reruns.add(result.name);
      }
    }
  // Parallel tests share two CPUs, and the suite's timeouts run in real time.
  for await (const { name, passed } of runTests([...reruns], { ...options, jobs: 1 })) {
    tally.record(passed, passed ? `${name} (flaky: passed when rerun alone)` : name);
    reruns.delete(name);
  }
  await cluster.close();

  for (const name of reruns) tally.record(false, name);
  for (const name of names.filter((each) => !firstResults.has(each))) {
    if (name.includes('[Conformance]')) tally.record(false, `${name} (did not run)`);
    else tally.skip(name, 'it skipped itself, or did not run');
  }
  const passes = [...firstResults.values()].filter(Boolean).length;
  console.log(`Upstream's result: ${passes} of ${firstResults.size} passed at the first attempt`);
}

async function main(): Promise<number> {
  const missing = scratch ? undefined : missingPrerequisite();
  if (missing) {
    tally.skip("upstream's suite", missing);
    return tally.finish();
  }
  if (!values.list) requireBuild(process.env['E2E_DIST'] ?? 'dist');
  const suite = await buildSuite();
  if (!values.list && !scratch) return runIsolated();
  const names = shard(listTests(suite, values.focus, values.skip), values.part);
  if (names.length === 0) {
    console.error('No test matches.');
    return 2;
  }
  if (values.list || !scratch) {
    console.log(names.join('\n'));
    return 0;
  }
  await run(suite, names, scratch);
  return tally.finish();
}

process.exitCode = await main();
