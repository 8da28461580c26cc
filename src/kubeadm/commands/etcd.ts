// kubeadm's calls to the stacked etcd cluster, from a control-plane node. Upstream: cmd/kubeadm/app/util/etcd.

import type { Pod } from '../../api/generated/types.ts';
import { type EtcdApi, type Member, memberApi } from '../../cluster/etcd-api.ts';
import { etcdNetwork } from '../../cluster/etcd-network.ts';
import { timeoutSignal } from '../../env/clock.ts';
import { handshakeError } from '../../etcdctl/tls.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { abortable } from '../../lib/async/abortable.ts';
import { validationDates } from '../../lib/async/date-steps.ts';
import { wrapError } from '../../lib/errors.ts';
import { pkiDir } from '../files/layout.ts';
import { adminClient, requireNode, requirePreset } from './host.ts';
import { poll } from './init-phases.ts';

const urlsAnnotation = 'kubeadm.kubernetes.io/etcd.advertise-client-urls';
const idOf = (member: Member | undefined) => member?.ID ?? '0';

function limited<T>({ kube }: CommandContext, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { signal, cancel } = timeoutSignal(kube.io.clock, 5000, kube.signal);
  return abortable(work(signal), signal)
    .catch((error) => Promise.reject(signal.aborted ? new Error('context deadline exceeded') : error))
    .finally(cancel);
}

async function callMember<T>(context: CommandContext, url: string, request: (api: EtcdApi) => Promise<T>) {
  const { io } = context.kube;
  const { name, files } = requireNode(io, 'controlplane');
  const read = async (file: string) => new TextDecoder().decode(await files.read(`${pkiDir}/etcd/${file}`));
  const keyPair = { cert: await read('healthcheck-client.crt'), key: await read('healthcheck-client.key') };
  const [credentials, { hostname, host, port }] = [{ ca: await read('ca.crt'), keyPair }, new URL(url)];
  const listener = await etcdNetwork(requirePreset(io), name).dial(hostname, Number(port));
  if (!listener) throw new Error(`dial tcp ${host}: connect: connection refused`);
  const problem = await handshakeError(credentials, listener.tls, hostname, validationDates(io.clock));
  if (problem) throw new Error(problem);
  return limited(context, (signal) => request(memberApi((path, init) => listener.fetch(path, { ...init, signal }))));
}

/** Finds the members through the annotation on etcd's pods. */
export async function connectEtcd(context: CommandContext) {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const peerUrl = `https://${node.ip}:2380`;
  const [client, query] = [await adminClient(context), { labelSelector: 'component=etcd,tier=control-plane' }];
  const pods = await limited(context, (signal) =>
    client.json<{ items: Pod[] }>('/api/v1/namespaces/kube-system/pods', { query, signal }),
  );
  let urls = pods.items.flatMap(({ metadata }) => metadata.annotations?.[urlsAnnotation] ?? []);
  // This node's member may still be catching up, so it is asked last.
  urls.sort((a, b) => Number(a.includes(`/${node.ip}:`)) - Number(b.includes(`/${node.ip}:`)));
  const call = <T>(request: (api: EtcdApi) => Promise<T>) =>
    urls.reduce<Promise<T>>(
      (previous, url) => previous.catch(() => callMember(context, url, request)),
      Promise.reject(new Error(`could not retrieve the list of etcd endpoints: no pod has ${urlsAnnotation}`)),
    );
  const list = async () => (await call((api) => api.members({}))).members ?? [];
  const isOwn = ({ peerURLs }: Member) => peerURLs?.includes(peerUrl);
  urls = (await list()).flatMap(({ isLearner, clientURLs = [] }) => (isLearner ? [] : clientURLs));

  /** etcd refuses a change until it is safe. One that timed out may have happened, so each attempt lists the members. */
  async function change(seconds: number, step: (own: Member | undefined, count: number) => Promise<unknown> | boolean) {
    const attempt = () => list().then((members) => step(members.find(isOwn), members.length));
    if (!(await poll(kube, seconds, () => attempt().catch(() => false)))) await attempt();
  }

  return {
    async checkHealth() {
      for (const url of urls)
        await callMember(context, url, (api) => api.status({})).catch(
          wrapError(`etcd cluster is not healthy: failed to dial endpoint ${url} with maintenance client`),
        );
    },
    /** Resolves with the members for --initial-cluster. One that has never started has no name. */
    async addLearner() {
      await change(30, (own) => !!own || call((api) => api.memberAdd({ peerURLs: [peerUrl], isLearner: true })));
      return (await list()).map((member) => ({
        name: isOwn(member) ? node.name : member.name || BigInt(idOf(member)).toString(16),
        ip: new URL(member.peerURLs?.[0] ?? '').hostname,
      }));
    },
    promote: () => change(120, (own) => (own && !own.isLearner) || call((api) => api.memberPromote({ ID: idOf(own) }))),
    /** The last member stays. */
    remove: () => change(20, (own, count) => !own || count === 1 || call((api) => api.memberRemove({ ID: idOf(own) }))),
  };
}
