// The placeholder page for pods on hollow nodes. It shows how the request would be routed.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import type { Features } from '../state/features.ts';
import type { PreviewTarget } from '../state/layout.svelte.ts';

const escaped = (text: string) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

function readyPodsOf(lists: Features['lists'], namespace: string, service: string): string[] {
  const names: string[] = [];
  for (const { metadata, endpoints } of lists.endpointSlices.allNow) {
    if (metadata.namespace !== namespace || metadata.labels?.['kubernetes.io/service-name'] !== service) continue;
    for (const { conditions, targetRef } of endpoints ?? []) {
      if (conditions?.ready !== false && targetRef?.name) names.push(targetRef.name);
    }
  }
  return names.sort();
}

/** Returns the page's HTML. `requestIndex` chooses the pod, because each request may go to another one. */
export function placeholderFor(
  page: Pick<Features, 'lists'>,
  { kind, namespace, name }: PreviewTarget,
  requestIndex: number,
): string {
  const ready = readyPodsOf(page.lists, namespace, name);
  const pods = kind === 'pods' ? [name] : ready;
  const chosen = pods[requestIndex % pods.length] ?? '';
  const pod: Pod | undefined = page.lists.pods.now.get(`${namespace}/${chosen}`);
  const service = page.lists.services.now.get(`${namespace}/${name}`);
  const address = service?.spec?.clusterIP;

  const steps = ['You request this page.'];
  if (kind === 'services') {
    const clusterIp = address && address !== 'None' ? `the cluster IP ${escaped(address)} and ` : '';
    steps.push(`<b>Service ${escaped(name)}</b> has ${clusterIp}${pluralize(pods.length, 'ready pod')}.`);
  }
  if (chosen) {
    const node = pod?.spec?.nodeName ?? 'its node';
    steps.push(`This request is routed to <b>Pod ${escaped(chosen)}</b> on ${escaped(node)}.`);
  }
  const image = pod?.spec?.containers[0]?.image ?? 'Its container';
  steps.push(`<b>${escaped(image)}</b> would serve the response.`);

  const items = steps.map((step) => `<li>${step}</li>`).join('');
  return `<!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><style>
body{margin:0 auto;padding:20px;max-width:560px;font:16px/1.5 system-ui,sans-serif;color:#0f1f2e}
p:first-child{padding:10px 14px;border-radius:8px;background:#fdf0d5}li{margin:8px 0}h1{font-size:22px}
</style><p><b>Placeholder.</b> This pod is on a hollow node, which only simulates containers. On a Linux node you would see the real page.</p>
<h1>How your request is routed</h1><ol>${items}</ol>
<p>Reload to send a request to the next pod.</p></html>`;
}
