// The polyfill that @peculiar/x509 requires; import this file first. Importing the package directly is too late in a
// bundle, where a CommonJS module runs after all other imports of its importer.

import 'reflect-metadata';
