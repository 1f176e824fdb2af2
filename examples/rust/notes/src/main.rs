//! A web server on tokio and axum that keeps notes in files.
//!
//! Usage: notes [ADDRESS:PORT [DIRECTORY]]   (default: 0.0.0.0:80 /notes)
//!
//! `GET /` lists the notes. `GET`, `PUT` and `DELETE` of `/NAME` work on one.

mod store;

use std::sync::Arc;
use std::{env, io};

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::Router;
use tokio::net::TcpListener;

use store::Store;

/// An I/O error as a response.
struct Failure(io::Error);

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self(error)
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let status = match self.0.kind() {
            io::ErrorKind::NotFound => StatusCode::NOT_FOUND,
            io::ErrorKind::InvalidInput => StatusCode::BAD_REQUEST,
            _ => StatusCode::INTERNAL_SERVER_ERROR,
        };
        (status, format!("{}\n", self.0)).into_response()
    }
}

type Notes = State<Arc<Store>>;

async fn list(State(store): Notes) -> Result<String, Failure> {
    Ok(store.names()?.into_iter().map(|name| name + "\n").collect())
}

async fn read(State(store): Notes, Path(name): Path<String>) -> Result<String, Failure> {
    Ok(store.read(&name)?)
}

async fn write(
    State(store): Notes,
    Path(name): Path<String>,
    text: String,
) -> Result<StatusCode, Failure> {
    store.write(&name, &text)?;
    Ok(StatusCode::NO_CONTENT)
}

async fn remove(State(store): Notes, Path(name): Path<String>) -> Result<StatusCode, Failure> {
    store.remove(&name)?;
    Ok(StatusCode::NO_CONTENT)
}

// Rust has no threads on this target, so all tasks run on the main one.
#[tokio::main(flavor = "current_thread")]
async fn main() -> io::Result<()> {
    let mut arguments = env::args().skip(1);
    let address = arguments.next().unwrap_or_else(|| "0.0.0.0:80".into());
    let directory = arguments.next().unwrap_or_else(|| "/notes".into());
    let app = Router::new()
        .route("/", get(list))
        .route("/{name}", get(read).put(write).delete(remove))
        .with_state(Arc::new(Store::open(directory)?));
    let listener = TcpListener::bind(address).await?;
    println!("listening on port {}", listener.local_addr()?.port());
    axum::serve(listener, app).await
}
