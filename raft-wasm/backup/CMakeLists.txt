# Backups of a cluster, and new clusters from them.
