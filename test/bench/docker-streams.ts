// The section of `npm run bench -- bridge` that compares the real kubectl's streams with `docker exec`, which moves the
// same bytes to and from the same container. Both times include the client's start.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, truncateSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryOf, rounds, timeOf, type UpCluster } from './docker-cluster.ts';
import { median } from './median.ts';

const mebibytes = 200;
const size = mebibytes * 2 ** 20;
const ports = { download: 81, upload: 82 };
const stallSeconds = 3;
const podScript = `head -c ${size} /dev/zero >/data
  nc -ll -p ${ports.download} -e cat /data &
  nc -ll -p ${ports.upload} -e sh -c 'cat >/dev/null; echo done' &
  touch /ready; sleep 1000`;

/** Rejects if the script fails. */
async function shell(script: string, env: NodeJS.ProcessEnv): Promise<void> {
  const child = spawn('bash', ['-e', '-o', 'pipefail', '-c', script], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new Error(`exit code ${code}: ${script}`);
}

/** Runs `transfer` while kubectl forwards the port. Resolves with its time in ms. */
async function timeForwarded(env: NodeJS.ProcessEnv, port: number, transfer: (local: number) => Promise<void>) {
  const child = spawn(env['KUBECTL'] as string, ['port-forward', 'bench', `:${port}`], { env });
  try {
    const [line] = await once(createInterface(child.stdout), 'line');
    return await timeOf(() => transfer(Number(/:(\d+) ->/.exec(line)?.[1])));
  } finally {
    child.kill();
  }
}

async function download(port: number): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port, onread: { buffer: Buffer.alloc(2 ** 20), callback: () => true } });
  await once(socket, 'close');
  if (socket.bytesRead !== size) throw new Error(`received ${socket.bytesRead} of ${size} bytes`);
}

async function upload(port: number, file: string): Promise<void> {
  const socket = createReadStream(file, { highWaterMark: 2 ** 20 }).pipe(connect(port, '127.0.0.1'));
  await once(socket, 'data');
}

export async function streams(cluster: UpCluster, kubectl: string): Promise<void> {
  const file = join(cluster.home, 'data');
  writeFileSync(file, '');
  truncateSync(file, size);
  const over = (protocol: string) => {
    const isOn = String(protocol === 'WebSocket');
    const switches = { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: isOn, KUBECTL_PORT_FORWARD_WEBSOCKETS: isOn };
    return { ...cluster.env, ...switches, KUBECTL: kubectl, POD_SCRIPT: podScript };
  };
  const env = over('WebSocket');
  await shell(
    `$KUBECTL run bench --image=busybox:latest --image-pull-policy=IfNotPresent -- sh -c "$POD_SCRIPT"
    $KUBECTL wait --for=condition=Ready pod/bench --timeout=120s
    $KUBECTL exec bench -- sh -c 'until [ -e /ready ]; do sleep 1; done'
    docker ps --quiet --filter=name=k8s_bench_bench_ >~/id`,
    env,
  );

  // First, so that the peak is not that of another row.
  const before = memoryOf(cluster.pid);
  writeFileSync(`/proc/${cluster.pid}/clear_refs`, '5');
  const stalled = shell(
    `head -c 1G /dev/zero | $KUBECTL exec -i bench -- sh -c 'sleep ${stallSeconds}; cat >/dev/null'`,
    env,
  );
  await sleep(stallSeconds * 1000);
  const duringStall = memoryOf(cluster.pid).peak;
  await stalled;
  const peaks = `${duringStall} MiB while it sleeps, ${memoryOf(cluster.pid).peak} MiB once it has read all`;
  console.log(`memory   1 GiB into a sleeping pod: ${before.now} MiB before, a peak of ${peaks}`);

  const time = (script: string, protocol = 'WebSocket') => timeOf(() => shell(script, over(protocol)));
  const discard = `sh -c 'cat >/dev/null' <~/data`;
  const baselines = {
    read: 'docker exec $(<~/id) cat /data',
    write: `docker exec -i $(<~/id) ${discard}`,
    copyOut: 'mkdir -p ~/out; docker exec $(<~/id) tar cf - -C / data | tar xf - -C ~/out',
    copyIn: 'tar cf - -C ~ data | docker exec -i $(<~/id) tar xf - -C /tmp',
  };
  const rows: [title: string, baseline: string, measure: () => Promise<number>][] = [];
  for (const protocol of ['WebSocket', 'SPDY'])
    rows.push(
      [`exec out, ${protocol}`, baselines.read, () => time('$KUBECTL exec bench -- cat /data', protocol)],
      [`exec in, ${protocol}`, baselines.write, () => time(`$KUBECTL exec -i bench -- ${discard}`, protocol)],
      [`port-forward out, ${protocol}`, baselines.read, () => timeForwarded(over(protocol), ports.download, download)],
      [
        `port-forward in, ${protocol}`,
        baselines.write,
        () => timeForwarded(over(protocol), ports.upload, (local) => upload(local, file)),
      ],
    );
  rows.push(
    ['cp out', baselines.copyOut, () => time('$KUBECTL cp bench:data ~/out/data')],
    ['cp in', baselines.copyIn, () => time('$KUBECTL cp ~/data bench:/tmp/data')],
  );
  for (const [title, baseline, measure] of rows) {
    const times = { own: [] as number[], plain: [] as number[] };
    for (let i = 0; i < rounds; i++) {
      times.plain.push(await time(baseline));
      times.own.push(await measure());
    }
    const [own, plain] = [median(times.own), median(times.plain)];
    const rate = (milliseconds: number) => ((mebibytes * 1000) / milliseconds).toFixed(0);
    const ratio = `${(plain / own).toFixed(2)}x (aim: at least 0.7x)`;
    console.log(`stream   ${title}: ${rate(own)} MiB/s; docker exec ${rate(plain)}: ${ratio}`);
  }
}
