// The placeholder page for pods on hollow nodes. It shows how the request would be routed.

import type { Pod } from '../../api/generated/types.ts';
import type { Features } from '../state/features.ts';
import type { PreviewTarget } from '../state/layout.svelte.ts';

const escaped = (text: string) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** HTML. `requestIndex`: each request may go to another pod. */
export function placeholderFor(
  page: Pick<Features, 'lists'>,
  { kind, namespace, name }: PreviewTarget,
  requestIndex: number,
): string {
  const ready = page.lists.endpointSlices.allNow
    .filter(
      ({ metadata }) => metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === name,
    )
    .flatMap(({ endpoints }) => endpoints ?? [])
    .flatMap(({ conditions, targetRef }) => (conditions?.ready !== false && targetRef?.name ? targetRef.name : []));
  const pods = kind === 'pods' ? [name] : ready.sort();
  const chosen = pods[requestIndex % pods.length] ?? '';
  const pod: Pod | undefined = page.lists.pods.now.get(`${namespace}/${chosen}`);
  const service = page.lists.services.now.get(`${namespace}/${name}`);
  const address = service?.spec?.clusterIP;
  const steps = [
    'You request this page.',
    kind === 'services' &&
      `<b>Service ${escaped(name)}</b> has ${address && address !== 'None' ? `the cluster IP ${escaped(address)} and ` : ''}${pods.length} ready pod${pods.length === 1 ? '' : 's'}.`,
    chosen &&
      `This request is routed to <b>Pod ${escaped(chosen)}</b> on ${escaped(pod?.spec?.nodeName ?? 'its node')}.`,
    `<b>${escaped(pod?.spec?.containers[0]?.image ?? 'Its container')}</b> would serve the response.`,
  ];
  return `<!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><style>
body{margin:0 auto;padding:20px;max-width:560px;font:16px/1.5 system-ui,sans-serif;color:#0f1f2e}
p:first-child{padding:10px 14px;border-radius:8px;background:#fdf0d5}li{margin:8px 0}h1{font-size:22px}
</style><p><b>Placeholder.</b> This pod is on a hollow node, which only simulates containers. On a Linux node you would see the real page.</p>
<h1>How your request is routed</h1><ol>${steps
    .filter(Boolean)
    .map((step) => `<li>${step}</li>`)
    .join('')}</ol>
<p>Reload to send a request to the next pod.</p></html>`;
}
