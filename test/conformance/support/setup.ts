// Runs before each file. A simulation in an earlier file must not change how this one runs programs and Web Crypto.

import { orderCrypto } from '../../../src/base/env/crypto.ts';

orderCrypto(false);
