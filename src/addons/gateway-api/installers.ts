import { applyCommand, assets, type Installer, oneOf } from '../installer.ts';
import { className, controllerName, version } from './names.ts';

const addon = 'gateway-api';
const script = `addons enable ${addon}`;

const upstream = 'github.com/kubernetes-sigs/gateway-api';
const fabric = 'github.com/nginx(inc)?/nginx-gateway-fabric';
const resources =
  'gatewayclasses|gateways|(http|grpc|tls|tcp|udp)routes|referencegrants|backendtlspolicies|listenersets';

const channelUrls = (channel: string) => [
  `${upstream}/${assets}/${channel}-install.yaml`,
  `${upstream}/(*/)?config/crd/${channel}(/gateway.networking.k8s.io_(${resources}).yaml)?`,
  `${fabric}/(*/)?config/crd/gateway-api/${channel}`,
];

const nginxClass = {
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'GatewayClass',
  metadata: { name: 'nginx' },
  spec: { controllerName },
};

export const installers: Installer[] = [
  {
    name: "Gateway API's experimental CRDs",
    effect: `If GitHub is unreachable, the add-on ${addon} is enabled. It has only the standard CRDs of version ${version}.`,
    urls: oneOf(...channelUrls('experimental')),
    addon,
    script,
    isFallback: true,
  },
  {
    name: 'Gateway API CRDs',
    effect: `The add-on ${addon} is enabled. It has the standard CRDs of version ${version}, and adds a controller with the GatewayClass ${className}.`,
    urls: oneOf(...channelUrls('standard'), `${upstream}/(*/)?config/crd`),
    addon,
    script,
  },
  {
    name: 'NGINX Gateway Fabric',
    effect: `The add-on ${addon} serves the GatewayClass nginx, for HTTP and HTTPS. Each Gateway gets a LoadBalancer Service NAME-nginx. The namespace nginx-gateway, its pods and NGINX's custom resources do not exist.`,
    urls: oneOf(
      `${fabric}/*/deploy/(default|nodeport|aws-nlb|azure|openshift|nginx-plus|(experimental|inference|snippets(-filters)?)(-nginx-plus)?)/deploy.yaml`,
      `${fabric}/(${assets}|*/deploy(/manifests)?)/(crds|nginx(-plus)?-gateway(-experimental)?).yaml`,
      `${fabric}/*/deploy/manifests/service/(nodeport|loadbalancer(-aws-nlb)?).yaml`,
    ),
    charts: ['ghcr.io/nginx/charts/nginx-gateway-fabric', 'ghcr.io/nginxinc/charts/nginx-gateway-fabric'],
    addon,
    script: `${script}\n${applyCommand([nginxClass])}`,
  },
  {
    name: 'Envoy Gateway',
    effect: `The add-on ${addon} is enabled. It serves a GatewayClass only if its controllerName is ${controllerName}. Envoy Gateway's pods and custom resources do not exist.`,
    urls: oneOf(`github.com/envoyproxy/gateway/${assets}/install.yaml`),
    charts: ['docker.io/envoyproxy/gateway-helm'],
    addon,
    script,
  },
];
