// The ingress controller: writes the configuration of a real nginx in a pod. It watches Ingresses of its class and the
// objects they reference, with the pod's token. Upstream: kubernetes/ingress-nginx.
//
// Invariants: nginx is reloaded only when its configuration changed; an Ingress has an address while it is routed.

import type { Env } from '../../base/env/env.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Ingress, Secret } from '../../kubernetes/api/generated/types.ts';
import {
  configMaps,
  endpointSlices,
  InformerFactory,
  ingressClasses,
  ingresses,
  newEventRecorder,
  type RestClient,
  secrets,
  services,
} from '../../kubernetes/client/index.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { podClient } from '../pod-client.ts';
import { withDefaults } from './access.ts';
import { servedIngresses } from './classes.ts';
import { defaultCertificatePath, nginxConfig } from './config.ts';
import { Configuration } from './configuration.ts';
import { createDefaultCertificate } from './default-certificate.ts';
import { denialMessage } from './denials.ts';
import { readFlags } from './flags.ts';
import { passwordsPath } from './location.ts';
import { Nginx } from './nginx.ts';
import { passwordsOf, sitesOf } from './routes.ts';

const debounceMs = 300;
const retryDelayMs = 3000;
const decode = (text: string | undefined) => (text ? atob(text) : '');

export async function startIngressNginx(env: Env, host: ContainerHost, apiServer: string): Promise<void> {
  const { signal } = host;
  const flags = readFlags(host.command, host.namespace);
  const client = await podClient(env, host, apiServer, 'nginx-ingress-controller/v1.12.1');
  const logged = new Set<string>();
  const informers = new InformerFactory(env, client, {
    onError: (of, error) => {
      const line = `E: failed to watch ${of.resource}: ${messageOf(error)}`;
      if (!logged.has(line)) host.log(line);
      logged.add(line);
    },
  });
  const recorder = newEventRecorder(env, client, { component: 'nginx-ingress-controller' });
  const [namespace, name] = flags.configMap.split('/');
  const all = {
    configMap: informers.of(configMaps, { namespace, fieldSelector: `metadata.name=${name}` }),
    ingresses: informers.of(ingresses),
    classes: informers.of(ingressClasses),
    services: informers.of(services),
    slices: informers.of(endpointSlices),
    secrets: informers.of(secrets),
  };
  const settings = () => all.configMap.lister.list()[0]?.data ?? {};
  /** The Ingresses of this controller's classes, with the ConfigMap's defaults, as of the current sync. */
  let own: Ingress[] = [];
  const configuration = new Configuration(host, new Nginx(env.clock, host), (loaded, certificates) => {
    const sites = sitesOf({
      ingresses: loaded,
      leftOut: own.filter((ingress) => !loaded.includes(ingress)),
      settings: settings(),
      services: all.services.lister.list(),
      slices: all.slices.lister.list(),
      secrets: all.secrets.lister.list(),
    });
    return nginxConfig(sites, new Set(certificates.map(({ secret }) => secret)), flags.webhook);
  });

  /** The content of each password file, by path. */
  const written = new Map<string, string>();
  /** nginx reads these files at each request, as an unprivileged user. */
  async function writePasswords(ingress: Ingress): Promise<void> {
    const path = passwordsPath(`${ingress.metadata.namespace}/${ingress.metadata.name}`);
    const passwords = passwordsOf(ingress, all.secrets.lister.list());
    if (passwords === undefined || passwords === written.get(path)) return;
    await host.write(path, passwords, 0o644);
    written.set(path, passwords);
  }

  /** The last Event's message for each Ingress that fails closed, by UID. */
  let reported = new Map<string | undefined, string | undefined>();
  function reportDenials(): void {
    const leftOut = own.filter((ingress) => configuration.isLeftOut(ingress));
    const objects = { ingresses: own, leftOut, secrets: all.secrets.lister.list(), settings: settings() };
    const messages = new Map(own.map((ingress) => [ingress.metadata.uid, denialMessage(ingress, objects)]));
    for (const ingress of own) {
      const message = messages.get(ingress.metadata.uid);
      if (message && message !== reported.get(ingress.metadata.uid))
        recorder.event(ingress, 'Warning', 'AccessDenied', message);
    }
    reported = messages;
  }

  let hasDefaultCertificate = false;
  async function ensureDefaultCertificate(): Promise<void> {
    if (hasDefaultCertificate) return;
    await host.write(defaultCertificatePath, await createDefaultCertificate(env.clock.now()));
    hasDefaultCertificate = true;
  }

  async function sync(): Promise<void> {
    await ensureDefaultCertificate();
    const stored = servedIngresses(all.ingresses.lister.list(), all.classes.lister.list(), flags.watchesWithoutClass);
    own = stored.map((ingress) => withDefaults(ingress, settings()));
    const wanted = new Set(own.flatMap(secretsOf));
    const certificates = all.secrets.lister
      .list()
      .filter((secret) => wanted.has(keyOf(secret)) && secret.data?.['tls.crt'])
      .map((secret) => ({ secret: keyOf(secret), pem: pemOf(secret) }));
    for (const ingress of own) await writePasswords(ingress);
    await configuration.update(own, certificates);
    reportDenials();
    const { status } = all.services.lister.get(flags.publishService.namespace, flags.publishService.name) ?? {};
    const ips = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => (ip ? [{ ip }] : []));
    if (ips.length === 0) return;
    for (const [i, one] of own.entries())
      await publishAddress(client, stored[i] ?? one, configuration.isLeftOut(one) ? [] : ips);
  }

  // Only one sync runs at a time. A change during a sync schedules another.
  let due = false;
  let busy = false;
  const changed = () => {
    if (due || signal.aborted) return;
    due = true;
    if (!busy) env.clock.after(debounceMs, run);
  };
  async function run(): Promise<void> {
    busy = true;
    due = false;
    let pause = debounceMs;
    await sync().catch((error) => {
      if (signal.aborted) return;
      host.log(`E: ${messageOf(error)}`);
      due = true;
      pause = retryDelayMs;
    });
    busy = false;
    if (due && !signal.aborted) env.clock.after(pause, run);
  }
  informers.start(signal);
  if (!(await informers.waitForCacheSync(signal))) return;
  const handler = { onAdd: changed, onUpdate: changed, onDelete: changed };
  for (const informer of Object.values(all)) (informer as { addHandler(of: typeof handler): void }).addHandler(handler);
  changed();
}

const keyOf = ({ metadata }: Secret) => `${metadata.namespace}/${metadata.name}`;
const pemOf = ({ data }: Secret) => `${decode(data?.['tls.crt'])}\n${decode(data?.['tls.key'])}\n`;
const secretsOf = ({ metadata, spec }: Ingress) =>
  (spec?.tls ?? []).flatMap(({ secretName }) => (secretName ? `${metadata.namespace}/${secretName}` : []));

async function publishAddress(client: RestClient, ingress: Ingress, ips: { ip: string }[]): Promise<void> {
  if (JSON.stringify(ingress.status?.loadBalancer?.ingress ?? []) === JSON.stringify(ips)) return;
  await client.updateStatus(ingresses, {
    ...ingress,
    status: { loadBalancer: ips.length > 0 ? { ingress: ips } : {} },
  });
}
