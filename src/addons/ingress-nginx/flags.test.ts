import { expect, test } from 'vitest';
import { nginxConfig } from './config.ts';
import { readFlags } from './flags.ts';

test("without flags, the controller publishes the add-on's Service", () => {
  expect(readFlags(['sh'], 'edge')).toEqual({
    watchesWithoutClass: false,
    publishService: { namespace: 'edge', name: 'ingress-nginx-controller' },
    configMap: 'edge/ingress-nginx-controller',
  });
});

test("with upstream's flags, the webhook uses its certificate", () => {
  const flags = readFlags(
    [
      '/nginx-ingress-controller',
      '--publish-service=default/quickstart-ingress-nginx-controller',
      '--validating-webhook=:8443',
      '--validating-webhook-certificate=/usr/local/certificates/cert',
      '--validating-webhook-key=/usr/local/certificates/key',
      '--watch-ingress-without-class=true',
    ],
    'edge',
  );
  expect(flags).toMatchObject({
    watchesWithoutClass: true,
    publishService: { namespace: 'default', name: 'quickstart-ingress-nginx-controller' },
  });
  expect(nginxConfig([], new Set(), flags.webhook)).toMatch(
    /listen 8443 ssl;\s+ssl_certificate "\/usr\/local\/certificates\/cert";\s+ssl_certificate_key "\S+\/key";/,
  );
});
