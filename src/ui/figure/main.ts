// Starts a live figure: one view of a throwaway cluster, for embedding in another page.

import { messageOf } from '../../base/lib/errors.ts';
import { watchLoadFailures } from '../common/load-failures.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import { runWhileVisible } from './visibility.ts';
import './figure.css';

/** Adds to the page's policy, so that no code can reach another host or the local server's API. */
function restrictConnections(): void {
  const scripts = import.meta.env.PROD ? new URL('assets/', document.baseURI).href : "'self'";
  const policy = { httpEquiv: 'Content-Security-Policy', content: `connect-src data: blob: ${scripts}` };
  document.head.append(Object.assign(document.createElement('meta'), policy));
}

export async function startFigure(kubectl: () => Promise<KubectlModule>): Promise<void> {
  const target = document.getElementById('app') ?? document.body;
  const { dataset } = document.documentElement;
  dataset['figure'] = '';
  dataset['theme'] = new URLSearchParams(location.search).get('theme') ?? '';
  restrictConnections();
  watchLoadFailures();
  addEventListener('hashchange', () => location.reload());
  await runWhileVisible();
  try {
    await (await import('./mount.ts')).mountFigure(target, kubectl);
  } catch (error) {
    const textContent = `This figure cannot be shown. ${messageOf(error)}`;
    target.replaceChildren(
      Object.assign(document.createElement('p'), { className: 'boot', role: 'alert', textContent }),
    );
  }
}
