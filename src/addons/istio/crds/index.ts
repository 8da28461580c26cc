// Our own definitions of Istio's CRDs, with upstream's names, versions and columns.

import type { Manifest } from '../../addon.ts';
import { type Column, crdManifest, type Schema, schema } from '../../shared/crd.ts';
import { type Kind, kinds } from '../kinds.ts';
import { destinationRule } from './destination-rule.ts';
import { telemetry, trafficExtension, wasmPlugin } from './extensions.ts';
import {
  envoyFilter,
  gateway,
  proxyConfig,
  serviceEntry,
  sidecar,
  workloadEntry,
  workloadGroup,
} from './networking.ts';
import { authorizationPolicy, peerAuthentication, requestAuthentication } from './security.ts';
import { virtualService } from './virtual-service.ts';

/** The storage version comes first. */
type Versions = [string, ...string[]];

const networking: Versions = ['v1', 'v1alpha3', 'v1beta1'];
const security: Versions = ['v1', 'v1beta1'];
const age: Column = ['Age', '.metadata.creationTimestamp', 'date'];
const column = (name: string, field = name.toLowerCase()): Column => [name, `.spec.${field}`];

const definitions: Record<Kind, [spec: Schema, versions: Versions, description: string, columns?: Column[]]> = {
  VirtualService: [
    virtualService,
    networking,
    'Routes the traffic that is addressed to a host.',
    [column('Gateways'), column('Hosts'), age],
  ],
  DestinationRule: [
    destinationRule,
    networking,
    "Defines a host's subsets, and how proxies connect to its endpoints.",
    [column('Host'), age],
  ],
  Gateway: [gateway, networking, 'Opens ports on gateway pods. VirtualServices supply the routes.'],
  ServiceEntry: [
    serviceEntry,
    networking,
    "Adds hosts to the mesh's service registry.",
    [column('Hosts'), column('Location'), column('Resolution'), age],
  ],
  Sidecar: [sidecar, networking, 'Limits the services that sidecars know about.'],
  WorkloadEntry: [workloadEntry, networking, 'Describes an endpoint that is not a pod.', [age, column('Address')]],
  WorkloadGroup: [workloadGroup, networking, 'A template for WorkloadEntries.', [age]],
  EnvoyFilter: [envoyFilter, ['v1alpha3'], 'Patches the configuration of proxies.'],
  ProxyConfig: [proxyConfig, ['v1beta1'], 'Sets startup options of proxies.'],
  AuthorizationPolicy: [authorizationPolicy, security, 'Allows or denies requests to pods.', [column('Action'), age]],
  PeerAuthentication: [
    peerAuthentication,
    security,
    'Sets whether pods require mutual TLS from their callers.',
    [column('Mode', 'mtls.mode'), age],
  ],
  RequestAuthentication: [
    requestAuthentication,
    security,
    'Verifies JWTs. Only an AuthorizationPolicy rejects requests that have none.',
  ],
  Telemetry: [telemetry, ['v1alpha1', 'v1'], 'Configures access logs, metrics and tracing.', [age]],
  WasmPlugin: [wasmPlugin, ['v1alpha1'], 'Extends proxies with WebAssembly.', [age]],
  TrafficExtension: [trafficExtension, ['v1alpha1'], 'Extends proxies with Lua or WebAssembly.', [age]],
};

export const crdManifests = (): Manifest[] =>
  Object.entries(kinds).flatMap(([group, rows]) =>
    rows.map(([kind, resource, ...shortNames]) => {
      const [spec, versions, description, columns] = definitions[kind];
      return crdManifest(
        { group, version: versions[0], kind, resource, namespaced: true },
        {
          schema: schema.object({ spec, status: schema.anyObject() }, description),
          versions,
          shortNames,
          categories: ['istio-io', group.replaceAll('.', '-')],
          ...(columns && { columns }),
        },
      );
    }),
  );
