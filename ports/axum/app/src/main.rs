//! A poll whose votes are in the database that `DATABASE_URL` names.
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::{http::StatusCode, routing::get, Form, Router};
use std::collections::HashMap;
use tokio_postgres::{Client, Error, NoTls};

const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS answers (answer text PRIMARY KEY, votes int NOT NULL DEFAULT 1);
    INSERT INTO answers VALUES ('A mail server'), ('A search engine') ON CONFLICT DO NOTHING";

struct Unavailable(Error);

impl From<Error> for Unavailable {
    fn from(error: Error) -> Self {
        Self(error)
    }
}

impl IntoResponse for Unavailable {
    fn into_response(self) -> Response {
        eprintln!("{:?}", self.0);
        let page = Html("<meta http-equiv=refresh content=1>PostgreSQL is unavailable.");
        (StatusCode::SERVICE_UNAVAILABLE, page).into_response()
    }
}

async fn connect() -> Result<Client, Error> {
    let url = std::env::var("DATABASE_URL").expect("DATABASE_URL is not set");
    let (client, connection) = tokio_postgres::connect(&url, NoTls).await?;
    tokio::spawn(connection);
    Ok(client)
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

async fn show() -> Result<Html<String>, Unavailable> {
    let query = "SELECT answer, votes, max(votes) OVER () FROM answers ORDER BY votes DESC, answer";
    let mut forms = String::new();
    for row in connect().await?.query(query, &[]).await? {
        let (answer, votes, most): (_, i32, i32) = (escape(row.get(0)), row.get(1), row.get(2));
        forms += &format!(
            r#"<form method="post"><button name="answer" value="{answer}">{answer}</button>
            <meter value="{votes}" max="{most}"></meter> {votes}</form>"#
        );
    }
    Ok(Html(include_str!("page.html").replace("<!-- answers -->", &forms)))
}

async fn vote(Form(fields): Form<HashMap<String, String>>) -> Result<Redirect, Unavailable> {
    let insert = "INSERT INTO answers SELECT left(trim($1), 60) WHERE trim($1) <> ''
        ON CONFLICT (answer) DO UPDATE SET votes = answers.votes + 1";
    connect().await?.execute(insert, &[&fields.get("answer")]).await?;
    println!("vote: {fields:?}");
    Ok(Redirect::to("/"))
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    connect().await?.batch_execute(SCHEMA).await?;
    let listener = tokio::net::TcpListener::bind("0.0.0.0:80").await?;
    println!("listening on port 80");
    Ok(axum::serve(listener, Router::new().route("/", get(show).post(vote))).await?)
}
