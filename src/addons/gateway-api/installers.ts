import { applyCommand, type Installer } from '../installer.ts';
import { className, controllerName, version } from './names.ts';

const addon = 'gateway-api';
const script = `addons enable ${addon}`;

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
    urls: /^github\.com\/(kubernetes-sigs\/gateway-api|nginx(inc)?\/nginx-gateway-fabric)\/(releases\/.*\/experimental-install\.yaml|(.*\/)?config\/crd\/(gateway-api\/)?experimental\b)/,
    addon,
    script,
    isFallback: true,
  },
  {
    name: 'Gateway API CRDs',
    effect: `The add-on ${addon} is enabled. It has the standard CRDs of version ${version}, and adds a controller with the GatewayClass ${className}.`,
    urls: /^github\.com\/(kubernetes-sigs\/gateway-api\/(releases\/.*-install\.yaml|(.*\/)?config\/crd\b)|nginx(inc)?\/nginx-gateway-fabric\/(.*\/)?config\/crd\/gateway-api\b)/,
    addon,
    script,
  },
  {
    name: 'NGINX Gateway Fabric',
    effect: `The add-on ${addon} serves the GatewayClass nginx, for HTTP and HTTPS. Each Gateway gets a LoadBalancer Service NAME-nginx. The namespace nginx-gateway, its pods and NGINX's custom resources do not exist.`,
    urls: /^github\.com\/nginx(inc)?\/nginx-gateway-fabric\/((.*\/)?deploy\/|releases\/).*\.yaml/,
    charts: ['ghcr.io/nginx/charts/nginx-gateway-fabric', 'ghcr.io/nginxinc/charts/nginx-gateway-fabric'],
    addon,
    script: `${script}\n${applyCommand([nginxClass])}`,
  },
  {
    name: 'Envoy Gateway',
    effect: `The add-on ${addon} is enabled. It serves a GatewayClass only if its controllerName is ${controllerName}. Envoy Gateway's pods and custom resources do not exist.`,
    urls: /^github\.com\/envoyproxy\/gateway\/releases\/.*\/install\.yaml/,
    charts: ['docker.io/envoyproxy/gateway-helm'],
    addon,
    script,
  },
];
