// Runs before each test file under Node, which would otherwise inherit the learner's records from the previous one.

import { closePage } from '../../src/cluster/storage/testing/close-page.ts';

closePage();
