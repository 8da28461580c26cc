// kubeadm's calls to the stacked etcd cluster, from a control-plane node. Upstream: cmd/kubeadm/app/util/etcd.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { validationDates } from '../../../base/lib/async/date-steps.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { type EtcdApi, type Member, memberApi } from '../../../cluster/etcd-api.ts';
import { etcdNetwork } from '../../../cluster/etcd-network.ts';
import { pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { handshakeError } from '../../../kubernetes/etcdctl/tls.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { adminClient, requireNode, requirePreset } from './host.ts';
import { retry } from './poll.ts';

const urlsAnnotation = 'kubeadm.kubernetes.io/etcd.advertise-client-urls';
const idOf = (member: Member | undefined) => member?.ID ?? '0';

const requestTimeoutMs = 5000;
/** How long each membership change is retried. */
const retrySeconds = { add: 30, promote: 120, remove: 20 };

function withTimeout<T>({ kube }: CommandContext, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { signal, cancel } = timeoutSignal(kube.io.clock, requestTimeoutMs, kube.signal);
  return abortable(work(signal), signal)
    .catch((error) => Promise.reject(signal.aborted ? new Error('context deadline exceeded') : error))
    .finally(cancel);
}

async function callMember<T>(context: CommandContext, url: string, request: (api: EtcdApi) => Promise<T>) {
  const { io } = context.kube;
  const { name, files } = requireNode(io, 'controlplane');
  const read = async (file: string) => new TextDecoder().decode(await files.read(`${pkiDir}/etcd/${file}`));
  const keyPair = { cert: await read('healthcheck-client.crt'), key: await read('healthcheck-client.key') };
  const credentials = { ca: await read('ca.crt'), keyPair };

  const { hostname, host, port } = new URL(url);
  const listener = await etcdNetwork(requirePreset(io), name).dial(hostname, Number(port));
  if (!listener) throw new Error(`dial tcp ${host}: connect: connection refused`);
  const problem = await handshakeError(credentials, listener.tls, hostname, validationDates(io.clock));
  if (problem) throw new Error(problem);

  return withTimeout(context, (signal) => {
    const api = memberApi((path, init) => listener.fetch(path, { ...init, signal }));
    return request(api);
  });
}

/** Finds the members' client URLs through the annotation on etcd's pods. */
async function discoverUrls(context: CommandContext, ownIp: string): Promise<string[]> {
  const client = await adminClient(context);
  const query = { labelSelector: 'component=etcd,tier=control-plane' };
  const pods = await withTimeout(context, (signal) =>
    client.json<{ items: Pod[] }>('/api/v1/namespaces/kube-system/pods', { query, signal }),
  );
  const urls = pods.items.flatMap(({ metadata }) => metadata.annotations?.[urlsAnnotation] ?? []);
  // This node's member may still be catching up, so it is tried last.
  const isLocal = (url: string) => url.includes(`/${ownIp}:`);
  return [...urls.filter((url) => !isLocal(url)), ...urls.filter(isLocal)];
}

export async function connectEtcd(context: CommandContext) {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const peerUrl = `https://${node.ip}:2380`;
  const isOwn = ({ peerURLs }: Member) => peerURLs?.includes(peerUrl);

  let urls = await discoverUrls(context, node.ip);
  const voters = (await list()).filter((member) => !member.isLearner);
  urls = voters.flatMap((member) => member.clientURLs ?? []);

  /** Tries each member in turn. */
  async function call<T>(request: (api: EtcdApi) => Promise<T>): Promise<T> {
    let lastError: unknown = new Error(`could not retrieve the list of etcd endpoints: no pod has ${urlsAnnotation}`);
    for (const url of urls) {
      try {
        return await callMember(context, url, request);
      } catch (error) {
        lastError = error;
      }
    }
    throw lastError;
  }

  async function list(): Promise<Member[]> {
    const response = await call((api) => api.members({}));
    return response.members ?? [];
  }

  /** etcd refuses a change until it is safe. One that timed out may have happened, so each attempt lists the members. */
  function change(seconds: number, step: (own: Member | undefined, memberCount: number) => Promise<void>) {
    return retry(kube, seconds, async () => {
      const members = await list();
      await step(members.find(isOwn), members.length);
    });
  }

  return {
    async checkHealth() {
      for (const url of urls) {
        await callMember(context, url, (api) => api.status({})).catch(
          wrapError(`etcd cluster is not healthy: failed to dial endpoint ${url} with maintenance client`),
        );
      }
    },
    /** Resolves with the members for --initial-cluster. One that has never started has no name. */
    async addLearner() {
      await change(retrySeconds.add, async (own) => {
        if (!own) await call((api) => api.memberAdd({ peerURLs: [peerUrl], isLearner: true }));
      });
      return (await list()).map((member) => ({
        name: isOwn(member) ? node.name : member.name || BigInt(idOf(member)).toString(16),
        ip: new URL(member.peerURLs?.[0] ?? '').hostname,
      }));
    },
    promote() {
      return change(retrySeconds.promote, async (own) => {
        if (!own || own.isLearner) await call((api) => api.memberPromote({ ID: idOf(own) }));
      });
    },
    /** The last member stays. */
    remove() {
      return change(retrySeconds.remove, async (own, memberCount) => {
        if (own && memberCount > 1) await call((api) => api.memberRemove({ ID: idOf(own) }));
      });
    },
  };
}
