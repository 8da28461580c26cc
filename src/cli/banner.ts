// The start-up message for a page that other machines can open: its URLs and how to accept its certificate.

import { isIPv4 } from 'node:net';
import { hostNamesFor } from './bridge/gateway/serving-names.ts';
import { fingerprintOf, type PageCertificate } from './bridge/site/certificate.ts';
import { isLoopback } from './bridge/site/hosts.ts';
import { type Site, urlOf } from './bridge/site/site.ts';

/** The server's addresses that are easiest to type. */
function displayHosts({ names, addresses }: ReturnType<typeof hostNamesFor>): string[] {
  const external = addresses.filter((address) => !isLoopback(address));
  const ipv4 = external.filter((address) => isIPv4(address));
  const found = ipv4.length > 0 ? ipv4 : external;
  return found.length > 0 ? found : names;
}

/** The page's URLs for other machines. */
export const addressesOf = (host: string, site: Site, hostNames = hostNamesFor(host)): string[] =>
  displayHosts(hostNames).map((name) => urlOf(name, site.port, true));

/** `link` is appended to each URL. */
export function banner(
  host: string,
  site: Site,
  certificate: PageCertificate,
  hostNames = hostNamesFor(host),
  link = '',
): string {
  const urls = addressesOf(host, site, hostNames).map((url) => url + link);
  const here = urls.includes(site.url + link) ? [] : [`${site.url}${link} on this machine`];
  return [
    `Drydock is at ${[...urls, ...here].join('\n              ')}`,
    '',
    'The certificate is self-signed, so each browser shows a warning once. To continue, choose',
    '  Chrome, Edge   "Advanced", then "Proceed to ..."',
    '  Firefox        "Advanced", then "Proceed to ..." or "Accept the Risk and Continue"',
    '  Safari         "Show Details", then "visit this website"',
    `Its SHA-256 fingerprint is ${fingerprintOf(certificate)}`,
    ...(certificate.saveError
      ? [
          `Browsers will warn again after a restart, because the certificate could not be saved: ${certificate.saveError}`,
        ]
      : []),
  ].join('\n');
}
