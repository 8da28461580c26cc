// `drydock class`: serves the page on the local network, with a progress board for the teacher.

import { existsSync } from 'node:fs';
import { ScaledClock, wallNow } from '../base/env/scaled-clock.ts';
import { addressesOf, banner } from './banner.ts';
import { classRoute } from './bridge/classroom/routes.ts';
import { boardsDirectory, eraseBoards, openClass } from './bridge/classroom/storage.ts';
import { lockDirectory } from './bridge/files/directory-lock.ts';
import { stateDirectory } from './bridge/files/state-directory.ts';
import { builtSite } from './bridge/site/built-site.ts';
import { pageCertificate } from './bridge/site/certificate.ts';
import { isLoopback } from './bridge/site/hosts.ts';
import { routes } from './bridge/site/routes.ts';
import { openSite } from './bridge/site/site.ts';
import type { Call } from './commands.ts';
import { listenError } from './flags.ts';
import { recordAddresses } from './last-address.ts';
import { courseOverlay, readPageFlags, showPage } from './page.ts';

async function erase(state: string): Promise<void> {
  const boards = boardsDirectory(state);
  if (!existsSync(boards)) return console.log(`No board is stored in ${boards}.`);
  const lock = await lockDirectory(boards).catch((error: Error) => {
    throw new Error(`${error.message}: stop drydock class before you erase its board`);
  });
  eraseBoards(state);
  await lock.release();
  console.log(`Erased all names and progress in ${boards}. The links still work; --new replaces them.`);
}

export async function serveClass({ flags }: Call): Promise<void> {
  const state = stateDirectory();
  if (flags.bool('erase')) {
    if (flags.given.length > 1) throw new Error('drydock class --erase takes no other flags');
    return erase(state);
  }
  const page = readPageFlags(flags);
  const { host, port, directory = builtSite(), outside } = page;
  const overlay = await courseOverlay(directory, page);
  const clock = new ScaledClock();
  const certificate = isLoopback(host) ? undefined : await pageCertificate(host, wallNow());
  const stored = openClass(state, { isNew: flags.bool('new'), warn: (text) => console.warn(`Warning: ${text}`) });
  // The lock only blocks --erase: a second server may share the directory.
  await lockDirectory(boardsDirectory(state)).catch(() => {});
  const link = `#class=${stored.code}`;
  let links: string[] = [];
  const site = await openSite({
    directory,
    overlay,
    host,
    port,
    certificate,
    routes: [classRoute({ ...stored, clock, links: () => links }), ...routes(outside, stored.code)],
  }).catch((error: NodeJS.ErrnoException) => {
    throw listenError(error, host, port);
  });
  const urls = certificate ? addressesOf(host, site) : [site.url];
  links = urls.map((url) => url + link);
  const board = `${site.url}?board#${stored.board}`;
  const heading = certificate ? banner(host, site, certificate, undefined, link) : `Drydock is at ${site.url}${link}`;
  const internetAccess = outside.offline
    ? ''
    : ', and fetch images and manifests from the internet through this computer (disable with --offline)';
  const reachability = isLoopback(host) ? 'reachable only from this machine' : 'reachable by anyone on your network';
  console.log(`
${heading}

That is the link for your students. Anyone who opens it can send you their name and lesson progress${internetAccess}.
Your private progress board: ${board}
Names and progress are stored in ${stored.directory} until you run drydock class --erase.

The server listens at ${host}, port ${site.port}: ${reachability}. Ctrl-C stops it; --new starts another class.
`);
  const warning = recordAddresses('class', urls);
  if (warning) console.log(warning);
  if (page.open) await showPage(board);
}
