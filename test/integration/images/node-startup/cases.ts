// Ways to start Node.js whose results must not depend on the start-up snapshot.

export const files = {
  // What a process can see of how it was started.
  'facts.js': `
    const fs = require('fs');
    const { argv, argv0, execArgv, execPath, title, env } = process;
    const shape = (object) => Object.entries(Object.getOwnPropertyDescriptors(object))
      .map(([name, d]) => name + ':' + (d.get ? 'getter' : typeof d.value) + +d.enumerable).sort().join();
    console.log(JSON.stringify({
      argv, argv0, execArgv, execPath, title, cwd: process.cwd(), uid: process.getuid(), isInit: process.pid === 1,
      env: { ...env, HOSTNAME: '' },
      command: fs.readFileSync('/proc/self/cmdline', 'utf8'),
      ownPid: fs.readlinkSync('/proc/self') === String(process.pid),
      clocks: [process.uptime() * 1000, performance.now(), Date.now() - performance.timeOrigin]
        .map((age) => age > 0 && age < 600000),
      heapLimit: require('v8').getHeapStatistics().heap_size_limit,
      date: String(new Date(0)), number: (1234.5).toLocaleString(), stackLimit: Error.stackTraceLimit,
      globals: [globalThis, process, Array.prototype].map(shape), vm: require('vm').runInNewContext('typeof gc'),
    }, null, 1));`,
  'module.mjs': `
    import { answer } from './common.js';
    console.log(await Promise.resolve(answer), import.meta.url);
    await import('./facts.js');`,
  'common.js': 'exports.answer = 42;',
  'children.js': `
    const { fork, execFileSync } = require('child_process');
    const cluster = require('cluster');
    const { Worker } = require('worker_threads');
    const { once } = require('events');
    if (process.send) process.send([process.argv, process.execArgv, cluster.isWorker], () => process.exit());
    else (async () => {
      console.log(String(execFileSync(process.execPath, ['-p', 'process.ppid'])) == process.pid);
      console.log((await once(fork(__filename, ['a']), 'message'))[0]);
      console.log((await once(cluster.fork(), 'message'))[0]);
      new Worker('console.log("thread", require("worker_threads").threadId)', { eval: true });
    })();`,
  'server.js': `
    process.title = 'shop';
    process.on('SIGTERM', () => process.exit(7));
    require('http').createServer((_, response) => response.end('é')).listen(8080, '127.0.0.1', async () => {
      console.log(process.pid, await (await fetch('http://127.0.0.1:8080')).text());
      require('child_process').execSync('ps -o pid,comm,args | grep [s]hop; kill 1', { stdio: 'inherit' });
    });`,
  // The launcher replaces the conversion to UTF-16 that the inspector and the externalized modules go through.
  'text.js': `
    const session = new (require('inspector').Session)();
    session.connect();
    const text = ['é', '€', '😀', 'aé€😀'].map((each, i) => 'x'.repeat(14 + i) + each).join('').repeat(3);
    session.post('Runtime.evaluate', { expression: JSON.stringify(text) }, (_, { result }) =>
      console.log(result.value === text));
    const undici = process.binding('natives')['internal/deps/undici/undici'];
    console.log(undici === require('fs').readFileSync('/usr/share/nodejs/undici/undici-fetch.js', 'utf8'));`,
  'usage.js': `
    const usage = require('internal/test/binding').internalBinding('builtins').getCacheUsage();
    const uncached = usage.compiledWithoutCache.size;
    console.log('in the snapshot: %s, not cached: %d', usage.compiledInSnapshot.length > 0, uncached);
    console.log(Math.random());`,
  // Prints a hash table in the order of its slots.
  'table.js': `
    const table = { __proto__: null };
    for (let i = 0; i < 20; i++) table['key' + i] = 0;
    %DebugPrint(table);`,
  'a.test.js': "require('node:test')('adds', () => require('assert').equal(1 + 1, 3));",
  tool: '#!/usr/bin/env node\nconsole.log(process.argv, process.argv0);',
  settings: 'COLOUR=blue\nNODE_OPTIONS=--stack-trace-limit=3\n',
};

interface Case {
  /** Flags of `docker run`. */
  flags?: string;
  script: string;
  /** Shows that the two results are not the same failure. */
  prints: RegExp;
}

/** Runs a command in the background until its output matches. */
const until = (pattern: string, command: string) =>
  `${command} > /tmp/log 2>&1 & until grep -qs '${pattern}' /tmp/log; do sleep 1; done`;

export const cases: Record<string, Case> = {
  'a restricted container with its own time zone and locale': {
    flags: '-u node --read-only -m 200m -e TZ=Asia/Tokyo -e LANG=de_DE.UTF-8',
    script: 'exec node facts.js a --b',
    prints: /"uid": 1000,\s+"isInit": true.*09:00:00 GMT\+0900.*1\.234,5/s,
  },
  'an ES module with V8 flags and NODE_OPTIONS': {
    script: "NODE_OPTIONS='--max-old-space-size=100 -r ./common.js' node --expose-gc --stack-trace-limit=4 module.mjs",
    prints: /^42 file:.*"stackLimit": 4.*"vm": "function"/s,
  },
  'a server as process 1': { script: 'exec node server.js', prints: /^1 é\n +1 shop +shop\s+exit 7/ },
  'child processes, a cluster and a thread': {
    script: 'node --no-deprecation children.js',
    prints: /^true\n.*'a'.*false.*true.*thread 1/s,
  },
  'text that is not ASCII': { script: 'node text.js', prints: /^true\ntrue\n/ },
  '-e, -p, standard input and the REPL': {
    script: "node -e 'throw Error(1)'; node -p process.argv x; echo 'console.log(2)' | node; echo '1 + 2' | node -i",
    prints: /Error: 1.*'x' ]\n2\n.*> 3/s,
  },
  'a #! line, an environment file and bad options': {
    script: 'cp tool /tmp; chmod +x /tmp/tool; /tmp/tool a; node --env-file settings facts.js; node --nothing',
    prints: /'a' ] node\n.*"COLOUR": "blue".*"stackLimit": 3.*bad option.*exit 9/s,
  },
  'flags that add and remove globals': {
    script: `node --jitless --harmony-change-array-by-copy --harmony-array-grouping --no-experimental-fetch \
      --experimental-websocket --disable-proto=delete --pending-deprecation facts.js`,
    prints: /WebSocket:.*group:function/s,
  },
  '--test': { script: 'node --test a.test.js | grep -v duration_ms', prints: /# fail 1/ },
  '--watch': { script: `${until('Completed', 'node --watch common.js')}; cat /tmp/log`, prints: /Completed running/ },
  '--inspect': {
    script: `${until('For help', 'node --inspect-brk common.js')}; curl -s 127.0.0.1:9229/json/version`,
    prints: /"Browser": "node.js/,
  },
  'running out of memory': {
    script:
      "node --max-old-space-size=8 -e 'for (const a = []; ; ) a.push(Array(1e5).fill(0))' 2> /tmp/log; echo $?; grep -o 'heap out of memory' /tmp/log",
    prints: /134\nheap out of memory/,
  },
  "a user's own snapshot": {
    script:
      'cd /tmp; echo globalThis.x = 5 > x.js; node --build-snapshot x.js; node --snapshot-blob snapshot.blob -p x',
    prints: /^5\n/,
  },
};
