// All add-ons, each after its dependencies.

import type { Addon } from './addon.ts';
import { coreDns } from './coredns/addon.ts';
import { ingressNginx } from './ingress-nginx/addon.ts';
import { kubeProxy } from './kube-proxy/addon.ts';
import { networkPolicy } from './network-policy/addon.ts';

export const addons: readonly Addon[] = [coreDns, networkPolicy, kubeProxy, ingressNginx];
