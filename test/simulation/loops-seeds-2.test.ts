import { loopsUnderFaults } from './loops/seeds.ts';

loopsUnderFaults(1);
