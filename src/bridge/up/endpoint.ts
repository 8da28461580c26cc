// The endpoint of `drydock up` for pages.

import type { Cluster } from '../../cluster/cluster.ts';
import { dockerSlotOf } from '../../cluster/sandbox/kinds.ts';
import type { Clock } from '../../env/clock.ts';
import { BrowserAuth } from '../site/browser-auth.ts';
import type { Keys } from '../site/keys.ts';
import type { PageEndpoint } from '../site/kubectl-bridge.ts';

export interface UpEndpointOptions {
  id: string;
  keys: Keys;
  /** The page's URL. */
  site: string;
  clock: Clock;
  /** Called when the invitation has been used, and so has changed. */
  onInvitation(): void;
  cluster: Promise<Cluster>;
  migration?: { sandbox: string; receive(request: Request): Promise<Response> };
}

export class UpEndpoint implements PageEndpoint {
  readonly url: string;
  readonly viewers = 0;
  readonly #auth: BrowserAuth;

  constructor({ id, keys, site, clock, onInvitation }: UpEndpointOptions) {
    this.url = `${site}?cluster=${dockerSlotOf(id)}`;
    this.#auth = new BrowserAuth({
      clock,
      browsers: keys.browsers,
      remember(browsers) {
        keys.browsers = browsers;
        onInvitation();
      },
    });
  }

  invitation(): string {
    return `${this.url}#bridge=${this.#auth.invitation}`;
  }

  noteRequest(_: Request): void {}

  readonly route: PageEndpoint['route'] = (request) => this.#auth.route(request);

  readonly upgrade: PageEndpoint['upgrade'] = (_, socket) => void socket.destroy();

  async close(): Promise<void> {
    this.#auth.close();
  }
}
