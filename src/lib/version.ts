// Drydock's version. A named import keeps the rest of package.json out of the bundles. Node's own loader, which
// Playwright uses, does not support it.

export { version } from '../../package.json';
