// Loads Ingresses and certificates into nginx. nginx rejects a configuration as a whole, so the offending objects are
// isolated, excluded and reported.
//
// Invariant: a rejected Ingress or certificate does not affect the others.

import type { Ingress } from '../../kubernetes/api/generated/types.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { certificatePath } from './config.ts';
import { configurationChanged } from './log-lines.ts';
import type { Nginx } from './nginx.ts';

export interface Certificate {
  /** "namespace/name". */
  secret: string;
  pem: string;
}

type Render = (ingresses: readonly Ingress[], certificates: readonly Certificate[]) => string;

const contentOf = (one: Ingress | Certificate) =>
  'pem' in one ? one.pem : JSON.stringify([one.spec, one.metadata.annotations]);

export class Configuration {
  readonly #host: Pick<ContainerHost, 'write' | 'log'>;
  readonly #nginx: Pick<Nginx, 'take'>;
  readonly #render: Render;
  /** The contents of the Ingresses and certificates that nginx has accepted. */
  readonly #accepted = new Set<string>();
  /** The input of the last completed update, as JSON. */
  #wanted = '';
  /** The contents of the Ingresses that nginx has rejected. */
  #refused: readonly string[] = [];

  constructor(host: Pick<ContainerHost, 'write' | 'log'>, nginx: Pick<Nginx, 'take'>, render: Render) {
    this.#host = host;
    this.#nginx = nginx;
    this.#render = render;
  }

  /** Whether nginx has rejected this version of the Ingress. */
  isLeftOut(ingress: Ingress): boolean {
    return this.#refused.includes(contentOf(ingress));
  }

  /** Rejects if nginx accepts no configuration at all. */
  async update(ingresses: readonly Ingress[], certificates: readonly Certificate[]): Promise<void> {
    const wanted = JSON.stringify([this.#render(ingresses, certificates), certificates]);
    if (wanted === this.#wanted) return;
    for (const { secret, pem } of certificates) await this.#host.write(certificatePath(secret), pem);
    // Detecting a rejection takes seconds, so the Ingresses that were not rejected before are loaded first.
    const others = ingresses.filter((one) => !this.isLeftOut(one));
    if (others.length < ingresses.length) await this.#nginx.take(this.#render(others, certificates));
    if (await this.#nginx.take(this.#render(ingresses, certificates))) {
      for (const one of [...ingresses, ...certificates]) this.#accepted.add(contentOf(one));
      this.#refused = [];
    } else await this.#leaveOut(ingresses, certificates);
    this.#wanted = wanted;
    this.#host.log(`I: ${configurationChanged}: ${ingresses.length} Ingresses`);
  }

  async #leaveOut(ingresses: readonly Ingress[], certificates: readonly Certificate[]): Promise<void> {
    const routed = await this.#loadAccepted(ingresses, (those) => this.#render(those, []));
    const secured = await this.#loadAccepted(certificates, (those) => this.#render(routed, those));
    this.#refused = ingresses.filter((one) => !routed.includes(one)).map(contentOf);
    for (const one of ingresses)
      if (!routed.includes(one))
        this.#host.log(`E: Ingress ${one.metadata.namespace}/${one.metadata.name} is skipped: nginx rejects it`);
    for (const one of certificates)
      if (!secured.includes(one))
        this.#host.log(`E: Secret ${one.secret} is skipped, its hosts get the default certificate: nginx rejects it`);
  }

  /** Finds and loads a subset that nginx accepts: starts from those accepted before and adds the others one by one. */
  async #loadAccepted<T extends Ingress | Certificate>(all: readonly T[], render: (those: readonly T[]) => string) {
    const known = (one: T) => this.#accepted.has(contentOf(one));
    const good = all.filter(known);
    for (const one of all.filter((each) => !known(each)))
      if (await this.#nginx.take(render([...good, one]))) {
        this.#accepted.add(contentOf(one));
        good.push(one);
      }
    if (!(await this.#nginx.take(render(good)))) throw new Error('nginx has not loaded its configuration');
    return good;
  }
}
