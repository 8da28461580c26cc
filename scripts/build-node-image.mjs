// Builds the Linux worker node (public/node) and the container images (public/images) with Node alone. See docs/reference/images.md.
//
//   node scripts/build-node-image.mjs              everything
//   node scripts/build-node-image.mjs --ready      the node, and the images that need no download
//   node scripts/build-node-image.mjs --site=DIR   also adds each finished image to the site that is served from DIR

import './build-node-image/main.mjs';
