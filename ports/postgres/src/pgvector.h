// pgvector 0.8.0 is older than PostgreSQL 18, which has changed two things that it uses.
#include "postgres.h"

#if PG_VERSION_NUM >= 180000
#include "commands/vacuum.h"
#define vacuum_delay_point() vacuum_delay_point(false)

// This name means other things in the headers.
#include "nodes/execnodes.h"
#include "utils/rel.h"
// Its one use is `buildstate->tupdesc->attrs[0].atttypid`, and that array is now behind a function.
#define attrs natts == 0 ? InvalidOid : TupleDescAttr(buildstate->tupdesc, 0)
#endif
