/** What a place of the suite can be asked to do. A page imports a bundle of this. */
export {
  connectByAddress,
  connectByName,
  run,
  runWithPeer,
  start,
  startAfterNodes,
  startAmongDisks,
} from './nodes.ts';
export { requestBesideIdleClients, writeAndCatchUp } from './raftd.ts';
