about='a Rust application on axum and tokio-postgres, with PostgreSQL'
package=
