import { assets, type Installer, launcherOf, oneOf } from '../installer.ts';

const files = '(serving(-crds|-core|-default-domain)?|kourier).yaml';

export const installers: Installer[] = [
  {
    name: 'Knative Serving',
    effect:
      "The add-on knative-serving is enabled: Drydock's own implementation, with Kourier and a default domain, whichever version was requested.",
    urls: oneOf(
      `github.com/knative(-extensions|-sandbox)?/(serving|net-kourier)/${assets}/${files}`,
      `storage.googleapis.com/knative-(releases|nightly)/(serving|net-kourier)/(latest|previous/*)/${files}`,
    ),
    addon: 'knative-serving',
    script: 'addons enable knative-serving',
  },
  {
    name: 'kn',
    effect: "The terminal's own kn is used, which manages Serving only.",
    urls: /^github\.com\/knative\/client\/releases\/.*\/kn-linux-[^/.]+$/,
    download: () => launcherOf('kn'),
  },
];
