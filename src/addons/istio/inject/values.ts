// The injector's mesh-wide settings, under the names of upstream's Helm values.

import { applyMergePatch } from '../../../kubernetes/api/patch/merge-patch.ts';

/** Holds them as JSON, in istiod's namespace. */
export const injectorConfigMap = { name: 'istio-sidecar-injector', key: 'values' } as const;

export const defaultInjectorValues = {
  global: {
    proxy: {
      autoInject: 'enabled',
      logLevel: 'warning',
      resources: { requests: { cpu: '10m', memory: '40Mi' }, limits: { cpu: '2', memory: '1Gi' } },
      includeIPRanges: '*',
      excludeIPRanges: '',
      includeInboundPorts: '*',
      excludeInboundPorts: '',
      includeOutboundPorts: '',
      excludeOutboundPorts: '',
    },
  },
  pilot: { env: { ENABLE_NATIVE_SIDECARS: 'auto' } },
  sidecarInjectorWebhook: { rewriteAppHTTPProbe: true, enableNamespacesByDefault: false },
};

export type InjectorValues = typeof defaultInjectorValues;

export const injectorValues = (overrides: object = {}) =>
  applyMergePatch(defaultInjectorValues, overrides) as InjectorValues;
